using System.Net;
using System.Net.Http.Json;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Social.Moderation;

namespace Vivim.Tests.Gateway.Content;

/// <summary>Posts that come with their documents, at a whole node.</summary>
[SystemTest(SystemPart.Node)]
public sealed class PublishNodeTests
{
    [Fact]
    public async Task The_document_of_a_failed_post_loses_its_pin_also_across_a_restart_and_the_others_keep_theirs()
    {
        using var folder = new TemporaryFolder();
        using var key = Vivim.Protocol.Keys.SigningKey.Generate();
        List<string> published = [];
        await using (var first = await InnerGateway.StartAsync(folder.PathOf("data"), []))
        {
            using var before = VivimClient.Connect(first.Grpc);
            var person = before.As(key);
            person.OnPublished = document => published.Add($"{Cid.Of(CidCodec.Raw, document)}");
            await person.RegisterAsync();
            await person.PostAsync(new Draft("this one stays"));
            await person.SetProfileAsync(new Draft("Ann"));

            var failure = await Assert.ThrowsAsync<VivimException>(
                () => person.PostAsync(new Draft("this one fails"), replyTo: Hash256.Of([1])));
            Assert.Equal("POST_UNKNOWN", failure.Reason);
        }

        await using var node = await InnerGateway.StartAsync(folder.PathOf("data"), []);
        using var client = VivimClient.Connect(node.Grpc);
        var pins = await Eventually.ValueAsync(
            () => client.Content(key).ListPinsAsync(), page => page.Pins.Count < 3, _ => "the failed post keeps its pin");
        Assert.Equal(published.Order(), pins.Pins.Select(pin => pin.Cid).Order());
    }

    [Fact]
    public async Task A_post_is_one_JSON_call_that_may_be_repeated_and_needs_a_token()
    {
        using var folder = new TemporaryFolder();
        await using var node = await InnerGateway.StartAsync(folder.PathOf("data"), []);
        using var client = VivimClient.Connect(node.Grpc);
        using var author = await Poster.JoinAsync(client);
        var document = new Draft("in one call").ToDocument(author.Person.Did, nonce: 0).ToBytes();
        var files = new PostFiles(Cid.Of(CidCodec.Raw, document), []).ToMessage();
        var post = (await author.Person.PrepareAsync([new() { Post = new() { Files = files } }]))[0];

        Assert.Equal(HttpStatusCode.Unauthorized, await Send(post, token: null));
        var token = node.By(author.Key).GetValue("authorization");
        Assert.Equal(HttpStatusCode.OK, await Send(post, token));
        await client.AwaitReceiptAsync(post.Id);
        Assert.Equal(HttpStatusCode.OK, await Send(post, token));

        Assert.Equal("in one call", (await client.PublicFeeds().FindAsync(post.Id))?.Text);
        Assert.Single((await client.Content(author.Key).ListPinsAsync()).Pins);

        async Task<HttpStatusCode> Send(Transaction signed, string? token)
        {
            var message = signed.Envelope.ToMessage();
            var transaction = new
            {
                body = message.Body.ToBase64(),
                signer = message.Signer.ToBase64(),
                signature = message.Signature.ToBase64(),
            };
            using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/publications");
            request.Content = JsonContent.Create(new { transaction, document });
            if (token is not null) request.Headers.Add("authorization", token);
            using var answer = await node.Http.SendAsync(request);
            return answer.StatusCode;
        }
    }

    [Fact]
    public async Task Two_programs_that_post_in_turns_with_one_key_never_fail_on_a_nonce()
    {
        using var folder = new TemporaryFolder();
        await using var node = await InnerGateway.StartAsync(folder.PathOf("data"), []);
        using var client = VivimClient.Connect(node.Grpc);
        using var author = await Poster.JoinAsync(client);
        var twin = client.As(author.Key);

        foreach (var (number, person) in new[] { author.Person, author.Person, twin, author.Person, twin }.Index())
        {
            await person.PostAsync(new Draft($"post {number}"));
        }

        Assert.Equal(5UL, (await client.GetNonceAsync(twin.Did)).NextNonce);
        Assert.Equal(5, (await client.Content(author.Key).ListPinsAsync()).Pins.Count);
    }
}
