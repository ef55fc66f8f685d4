using System.Net;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Events;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Tests.Social.Messaging;

namespace Vivim.Tests.Gateway;

/// <summary>A public post with its picture.</summary>
internal sealed record Published(Hash256 Id, string Text, SampleFile Picture);

/// <summary>A person who uses only their own operator's node.</summary>
internal sealed class Resident(TestDevice device, Uri http) : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private readonly HttpClient visitor = new() { BaseAddress = http };

    public TestDevice Device => device;

    /// <summary>The conversation that others have with this person.</summary>
    public string Name => Conversation.With(device.Did);

    public static async Task<Resident> Register(Uri grpc, Uri http, TemporaryFolder folder)
    {
        // Only the registration waits for a node that is still catching up.
        using var patient = VivimClient.Connect(grpc, patience: Limit);
        var device = await (await TestDevice.Register(patient, folder)).Open(VivimClient.Connect(grpc));
        await Eventually.ValueAsync(device.Sync, report => report.Warnings.Count == 0, report => report.Warnings[0]);
        return new Resident(device, http);
    }

    public static Task<Resident> Register(InnerGateway node, TemporaryFolder folder) =>
        Register(node.Grpc, node.Http.BaseAddress!, folder);

    /// <summary>Makes the data folder of another operator on a founder's chain.</summary>
    public static string PrepareFollower(string founder, string data)
    {
        Directory.CreateDirectory(Path.Combine(data, "keys"));
        File.Copy(Path.Combine(founder, "genesis"), Path.Combine(data, "genesis"));
        using var key = SigningKey.Generate();
        key.WriteTo(Path.Combine(data, "keys", "operator.key"));
        return data;
    }

    /// <summary>Waits until each one's node has certified what all have done so far.</summary>
    public static async Task AwaitSameChain(params Resident[] all)
    {
        var height = (await Task.WhenAll(all.Select(one => one.Device.Client.AwaitCertifiedAsync()))).Max(one => one.Height);
        foreach (var client in all.Select(one => one.Device.Client))
        {
            await Eventually.Async(async () => (await client.GetStatusAsync()).CertifiedHeight >= height);
        }
    }

    public async Task<Published> Post(string text)
    {
        var picture = new SampleFile([.. System.Text.Encoding.UTF8.GetBytes(text), .. new SampleFile(1_200_000).Bytes]);
        var person = await device.Act();
        var attached = await person.AttachAsync(new MemoryStream(picture.Bytes), new AttachOptions { KeepMetadata = true });
        var receipt = await person.PostAsync(new Draft(text) { Attachments = [attached] });
        return new Published(Hash256.FromHex(receipt.TransactionId), text, picture);
    }

    public Task Finds(Published post) => Eventually.ValueAsync(
        () => device.Client.PublicFeeds().ListAsync(FeedKind.Search, post.Text),
        found => found.Posts.Any(one => one.Text == post.Text),
        _ => $"the search at {http} does not find '{post.Text}'",
        Limit);

    /// <summary>Asks for a picture as a visitor, and checks its bytes if it comes.</summary>
    public async Task<HttpStatusCode> View(Published post)
    {
        using var answer = await visitor.GetAsync(new Uri($"v1/media/{post.Picture.Cid}", UriKind.Relative));
        if (answer.IsSuccessStatusCode) Assert.Equal(post.Picture.Bytes, await answer.Content.ReadAsByteArrayAsync());
        return answer.StatusCode;
    }

    public Task<Sent> Send(string conversation, string text) =>
        device.Device.SendAsync(conversation, TestDevice.Text(text), null, default);

    public async Task Receives(string conversation, string text)
    {
        await Eventually.ValueAsync(
            device.Sync,
            _ => device.Texts(conversation).Contains(text),
            report => $"'{text}' has not come to {http}: {string.Join("; ", report.Warnings)}",
            Limit);
        Assert.Single(device.Texts(conversation), text);
    }

    /// <summary>Waits for an invitation, and accepts it.</summary>
    public async Task Join(string circle)
    {
        await Eventually.ValueAsync(
            device.Sync,
            _ => device.Device.History.ListCircles().Any(known => known.Conversation == circle),
            _ => $"no invitation has come to {http}",
            Limit);
        await device.Change(circle, RosterAction.Join);
    }

    public void Dispose()
    {
        visitor.Dispose();
        device.Dispose();
        device.Client.Dispose();
    }
}
