using System.Buffers.Text;
using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Rpc;

/// <summary>The reads, streams and pipelines that a social client lives on, through the library and the JSON door.</summary>
[SystemTest(SystemPart.Node)]
public sealed class ClientReadsTests(BusyNode node) : IClassFixture<BusyNode>
{
    private VivimClient Client => node.Client;

    [Fact]
    public async Task Whom_a_person_follows_comes_by_pages_with_times_in_batches_and_with_proofs()
    {
        var people = await node.RegisterAsync(6);
        var (ann, others) = (people[0], people[1..].Select(person => person.Did).ToList());
        var receipts = await Task.WhenAll(others.Select(other => ann.FollowAsync(other)).Append(people[1].FollowAsync(ann.Did)));
        await ann.UnfollowAsync(others[4]);

        var first = await Client.ListFollowingAsync(ann.Did, pageSize: 3);
        var second = await Client.ListFollowingAsync(ann.Did, pageSize: 3, first.NextPageToken);
        var edges = await Client.GetEdgesAsync(ann.Did, [others[4], others[0]]);
        var block = await Client.GetBlockAsync(receipts[0].Height);

        List<Did> expected = [.. others[..4].OrderBy(did => did.Identifier)];
        Assert.Equal(expected, first.Following.Concat(second.Following).Select(one => Did.Parse(one.Did)));
        Assert.Equal((4U, ""), (first.Total, second.NextPageToken));
        Assert.Equal(expected, (await Client.ProveFollowingAsync(ann.Did, node.Genesis)).Neighbors.OrderBy(did => did.Identifier));
        Assert.Equal(($"{others[0]}", $"{others[0]}"), (edges.Following.Single().Did, edges.Followers.Single().Did));
        Assert.All(
            [block.TimeMs, receipts[0].TimeMs, edges.Following[0].TimeMs, (await Client.GetEdgeAsync(ann.Did, others[0])).TimeMs],
            time => Assert.Equal(Block.FromBytes(block.Block.Span).Header.TimeMs, time));
        Assert.Equal([4U, 1U], (await Client.GetAccountsAsync([ann.Did, others[0]])).Accounts.Select(account => account.Following));
        var identities = await Client.GetIdentitiesAsync([ann.KeyDid, new Did(DidMethod.Vivim, default)]);
        Assert.Equal([true, false], identities.Identities.Select(identity => identity.Found));
    }

    [Fact]
    public async Task A_history_has_what_a_person_did_and_what_happened_to_it_and_a_stream_selects_by_subject()
    {
        var people = await node.RegisterAsync(3);
        var (ann, bob, cat) = (people[0], people[1], people[2]);
        await Task.WhenAll(ann.FollowAsync(bob.Did), cat.FollowAsync(bob.Did));
        var receipt = await bob.FollowAsync(ann.Did);

        var (history, page) = (new List<V1.Event>(), new V1.ListHistoryResponse { NextCursor = "0", HasMore = true });
        while (page.HasMore)
        {
            page = await Client.ListHistoryAsync(ann.Did, EventCursor.Parse(page.NextCursor), pageSize: 2);
            history.AddRange(page.Events);
        }

        var progress = new List<EventCursor>();
        var toAnn = Assert.Single(await Client.EventsAsync(subjects: [ann.Did], onProgress: progress.Add).ToListAsync());

        Assert.Equal(
            [("IDENTITY_REGISTERED", ann.Did), ("FOLLOWED", ann.Did), ("FOLLOWED", bob.Did)],
            history.Select(e => (e.Type, Did.Parse(e.Actor))));
        Assert.Equal((history[2], receipt.TimeMs), (toAnn, toAnn.TimeMs));
        Assert.Contains(EventCursor.Parse(toAnn.NextCursor), progress);
        Assert.True(progress[^1].Height > receipt.Height);
        Assert.Empty(await Client.EventsAsync(EventCursor.Parse(toAnn.NextCursor), subjects: [ann.Did]).ToListAsync());
    }

    [Fact]
    public async Task A_simulation_tells_the_code_and_the_events_and_changes_nothing()
    {
        var people = await node.RegisterAsync(2);
        var follow = new V1.TransactionBody { Follow = new() { Followee = $"{people[1].Did}" } };

        var before = await people[0].SimulateAsync(follow);
        var receipt = await people[0].ExecuteAsync(follow);
        var after = await people[0].SimulateAsync(follow);

        Assert.Equal(("OK", "FOLLOWED", $"{people[1].Did}"), (before.Code, before.Events.Single().Type, before.Events[0].Subject));
        Assert.Equal(("ALREADY_FOLLOWING", 0), (after.Code, after.Events.Count));
        Assert.Equal("SENDER_UNKNOWN", (await Client.As(SigningKey.Generate()).SimulateAsync(follow)).Refused.Reason);
        Assert.Equal(1UL, (await Client.ProveAccountAsync(people[0].Did, node.Genesis)).Account.Nonce);
        var proven = await Client.ProveReceiptAsync(Hash256.FromHex(receipt.TransactionId), node.Genesis);
        Assert.Equal((receipt.Height, ReceiptCode.Ok), (proven.Receipt.Height, proven.Receipt.Code));
    }

    [Fact]
    public async Task Prepared_actions_outlast_the_quota_and_happen_once_however_often_they_are_committed()
    {
        var people = await node.RegisterAsync(2);
        var bob = $"{people[1].Did}";
        var prepared = await people[0].PrepareAsync(Enumerable.Range(0, (2 * BusyNode.Quota) + 1).Select(i =>
            i % 2 == 0 ? new V1.TransactionBody { Follow = new() { Followee = bob } } : new() { Unfollow = new() { Followee = bob } }));

        await Client.CommitAsync([.. prepared.Take(3).Select(saved => Transaction.FromBytes(saved.ToBytes()))]);
        var receipts = await Client.CommitAsync(prepared);

        Assert.Equal(prepared.Select(one => ($"{one.Id}", "OK")), receipts.Select(receipt => (receipt.TransactionId, receipt.Code)));
        Assert.Equal(receipts, await Client.CommitAsync(prepared));
        var first = V1.TransactionBody.Parser.ParseFrom(prepared[0].Envelope.Body.Span);
        var simulated = await Client.SimulateAsync(first, prepared[0].Envelope.Signer);
        Assert.Equal((receipts[0], null), (simulated.Receipt, simulated.Refused));
        var stale = people[0].Sign(new(first) { ExpiryHeight = 9_999 });
        var refusal = await Assert.ThrowsAsync<VivimException>(() => Client.SubmitAsync(stale));
        Assert.Equal(
            ("NONCE_STALE", prepared.Count, 32), (refusal.Reason, (int?)refusal.Metadata.NextFreeNonce, refusal.RequestId?.Length));
    }

    [Fact]
    public async Task A_strong_key_undoes_a_rotation_and_proof_and_document_show_the_keys_in_force()
    {
        SigningKey[] keys = [.. Enumerable.Range(0, 6).Select(_ => SigningKey.Generate())];
        var (signing, strong, weak, thiefs, fresh, phone) = (keys[0], keys[1], keys[2], keys[3], keys[4], keys[5]);
        var ann = Client.As(signing);
        await ann.RegisterWithAsync([strong.PublicKey, weak.PublicKey]);
        await (await Client.AsAsync(weak, ann.Did)).RotateAsync(thiefs, [thiefs.PublicKey]);
        await (await Client.AsAsync(strong, ann.Did)).UndoAsync(fresh, [strong.PublicKey]);
        ann = await Client.AsAsync(fresh);
        await Task.WhenAll(
            ann.AddDeviceAsync(
                new Device(phone.PublicKey, "phone", "device", [Permission.Follow], 0),
                KeyConsent.Sign(phone, ann.Did, node.Genesis.ChainId)),
            ann.SetEndpointsAsync([new ServiceEndpoint("mailbox", "https://example.org")]));

        var proven = await Client.ProveIdentityAsync(ann.Did, node.Genesis);
        var document = (await node.Gateway.Http.GetFromJsonAsync<JsonNode>($"v1/identities/{ann.Did}/document"))!["didDocument"]!;

        Assert.Equal((fresh.PublicKey, phone.PublicKey), (proven.Identity?.SigningKey, proven.Devices.Single().Key));
        Assert.Equal("https://www.w3.org/ns/did/v1", (string?)document["@context"]![0]);
        Assert.Equal(
            [IdOf(fresh), IdOf(strong), IdOf(phone)], document["verificationMethod"]!.AsArray().Select(one => (string?)one!["id"]));
        Assert.Equal([IdOf(fresh)], document["authentication"]!.AsArray().GetValues<string>());
        Assert.Equal([IdOf(strong)], document["capabilityInvocation"]!.AsArray().GetValues<string>());
        Assert.Equal(proven.Endpoints.Single().Uri, (string?)document["service"]![0]!["serviceEndpoint"]);

        string IdOf(SigningKey key) => $"{ann.Did}#{Did.OfKey(key.PublicKey).ToString()["did:key:".Length..]}";
    }

    [Fact]
    public async Task Every_single_read_of_the_chain_or_a_feed_refuses_a_height_that_the_node_lacks()
    {
        using var key = SigningKey.Generate();
        var ann = Client.As(key);
        await ann.RegisterAsync();
        string[] noReads = ["Submit", "GetGenesis", "ListPreferences", "SetPreference", "MakeLinkCard"];
        ServiceDescriptor[] services =
            [V1.Chain.Descriptor, V1.Identity.Descriptor, V1.Graph.Descriptor, V1.Social.Descriptor, V1.People.Descriptor];
        var bytes = Marshallers.Create(static (byte[] sent) => sent, static received => received);
        var methods = services.SelectMany(service => service.Methods);
        foreach (var method in methods.Where(one => !one.IsServerStreaming && !noReads.Contains(one.Name)))
        {
            var request = method.InputType.Parser.ParseFrom([]);
            foreach (var field in method.InputType.Fields.InDeclarationOrder()) Fill(request, field);
            var call = new Method<byte[], byte[]>(MethodType.Unary, method.Service.FullName, method.Name, bytes, bytes);
            var seen = await SeenRefusal.OfAsync(async () => await node.Gateway.Channel.CreateCallInvoker()
                .AsyncUnaryCall(call, null, new(node.Gateway.By(key)), request.ToByteArray()));
            Assert.Equal((method.Name, "NODE_BEHIND"), (method.Name, seen.Reason));
        }

        void Fill(IMessage request, FieldDescriptor field)
        {
            object? value = field.Name switch
            {
                "did" or "follower" or "followee" or "dids" or "others" => $"{ann.Did}",
                "id" or "ids" => $"{ann.Did.Identifier}",
                "prefix" => new string('0', 20),
                "signer" => ByteString.CopyFrom(key.PublicKey.Bytes),
                "keys" => ByteString.CopyFrom(Vivim.Protocol.State.SocialKey.Post(default)),
                "min_height" => ulong.MaxValue,
                _ => null,
            };
            if (value is not null && field.IsRepeated) ((System.Collections.IList)field.Accessor.GetValue(request)).Add(value);
            else if (value is not null) field.Accessor.SetValue(request, value);
        }
    }

    [Fact]
    public async Task Server_sent_events_go_on_after_their_last_id()
    {
        var people = await node.RegisterAsync(2);
        var authors = $"v1/events?authors={people[0].Did}&authors={people[1].Did}";

        var both = await EventsAsync(authors, lastId: "");
        var resumed = await EventsAsync($"{authors}&from=0:0", both[0].Id);

        Assert.Equal(2, both.Count);
        Assert.Equal([both[1]], resumed);
    }

    [Fact]
    public async Task A_refusal_that_passes_is_an_event_so_that_an_event_source_comes_back()
    {
        using var key = SigningKey.Generate();
        await Client.As(key).RegisterAsync();
        using var request = new HttpRequestMessage(HttpMethod.Get, "v1/feed-events?feed=FEED_KIND_PUBLIC&from=999999:0")
        {
            Headers = { { "Accept", "text/event-stream" }, { "Authorization", node.Gateway.By(key).GetValue("authorization") } },
        };

        using var response = await node.Gateway.Http.SendAsync(request);

        response.EnsureSuccessStatusCode();
        var item = await SseParser.Create(await response.Content.ReadAsStreamAsync()).EnumerateAsync().SingleAsync();
        Assert.Equal(("failure", "NODE_BEHIND"), (item.EventType, SeenRefusal.OfJson(item.Data).Reason));
    }

    [Fact]
    public async Task JSON_takes_base64_in_its_four_forms_and_writes_64_bit_numbers_as_strings()
    {
        byte[] signer = [.. Enumerable.Repeat((byte)0xfb, 32)];
        var (standard, urlSafe) = (Convert.ToBase64String(signer), Base64Url.EncodeToString(signer));
        var body = Person.Generate(node.Genesis.ChainId).Registration().ToByteString().ToBase64();
        foreach (var form in (string[])[standard, standard.TrimEnd('='), urlSafe, $"{urlSafe}="])
        {
            using var response = await node.Gateway.Http.PostAsJsonAsync("v1/simulations", new { body, signer = form });
            var answer = (await response.Content.ReadFromJsonAsync<JsonNode>())!;
            Assert.Equal("SIGNER_NOT_AUTHORIZED", (string?)answer["refused"]?["reason"]);
            Assert.Equal(System.Text.Json.JsonValueKind.String, answer["height"]!.GetValueKind());
        }
    }

    /// <summary>Reads the events, and not the progress marks, with the framework's parser.</summary>
    private async Task<List<(string Id, string Data)>> EventsAsync(string path, string lastId)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path) { Headers = { { "Accept", "text/event-stream" } } };
        if (lastId.Length > 0) request.Headers.Add("Last-Event-ID", lastId);
        using var response = await node.Gateway.Http.SendAsync(request);
        Assert.Equal("text/event-stream", response.Content.Headers.ContentType?.MediaType);
        return await SseParser.Create(await response.Content.ReadAsStreamAsync()).EnumerateAsync()
            .Where(item => JsonNode.Parse(item.Data)!["event"] is not null).Select(item => (item.EventId!, item.Data)).ToListAsync();
    }
}
