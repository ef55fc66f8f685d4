using System.Net;
using Vivim.Client;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Social.Tables;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Gateway;
using Vivim.Tests.Social.Messaging;

namespace Vivim.Tests.Social;

/// <summary>What visitors of a real node get of a profile that is replaced.</summary>
[SystemTest(SystemPart.Messages)]
public sealed class ReplacedProfileTests
{
    [Fact]
    public async Task A_former_portrait_is_withheld_also_by_feeds_that_have_never_seen_it()
    {
        using var folder = new TemporaryFolder();
        using var key = SigningKey.Generate();
        var data = folder.PathOf("data");
        Cid portrait;
        await using (var gateway = await InnerGateway.StartAsync(data, [], MessageNode.Settings))
        {
            using var client = VivimClient.Connect(gateway.Grpc);
            var person = client.As(key);
            await person.RegisterAsync();
            var picture = await person.AttachAsync(new MemoryStream("a portrait"u8.ToArray()), isForProfile: true);
            portrait = picture.Cid;
            await person.SetProfileAsync(new Draft("Ann Lee") { Attachments = [picture] });
            using var served = await gateway.Http.GetAsync($"/v1/media/{portrait}");
            Assert.Equal(TimeSpan.FromHours(1), served.Headers.CacheControl?.MaxAge);

            await person.SetProfileAsync(new Draft("A."));

            await Eventually.Async(() => IsWithheld(gateway, portrait));
            Assert.DoesNotContain((await client.Content(key).ListPinsAsync()).Pins, pin => pin.Cid == $"{portrait}");
        }

        SqliteDatabase.Delete(Path.Combine(data, FeedDatabase.FileName));
        await using var restarted = await InnerGateway.StartAsync(data, [], MessageNode.Settings);
        await Eventually.Async(() => IsWithheld(restarted, portrait));
    }

    private static async Task<bool> IsWithheld(InnerGateway gateway, Cid file)
    {
        using var media = await gateway.Http.GetAsync($"/v1/media/{file}");
        using var block = await gateway.Http.GetAsync($"/ipfs/{file}?format=raw");
        return media.StatusCode == HttpStatusCode.NotFound && block.StatusCode == HttpStatusCode.NotFound;
    }
}
