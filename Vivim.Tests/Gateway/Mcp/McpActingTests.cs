using System.Text.Json.Nodes;
using Vivim.Protocol.V1;
using Vivim.Tests.Agents;

namespace Vivim.Tests.Gateway.Mcp;

[Collection(McpCollection.Name)]
[SystemTest(SystemPart.Mcp)]
public sealed class McpActingTests(McpNode node) : IAsyncLifetime
{
    private const string Yes = """{"action":"accept","content":{"approve":true}}""";
    private const string Png = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await node.Agents.AssertAuditPasses();

    [Fact]
    public async Task A_stored_photo_loses_its_metadata()
    {
        var (alice, _) = await node.RegisterTwo();
        var client = await alice.Grant(AutonomyLevel.Autonomous);
        var photo = await File.ReadAllBytesAsync(Repository.PathOfFixture("media", "tagged.jpg"));

        var result = (await client.Call("create_content", new { base64 = Convert.ToBase64String(photo) }))["result"]!;

        Assert.Equal("removed", $"{result["metadata"]}");
        Assert.Equal(-1, (await node.Gateway.Http.GetByteArrayAsync($"/v1/files/{result["cid"]}")).AsSpan().IndexOf("Ida Example"u8));
    }

    [Fact]
    public async Task A_picture_that_cannot_be_cleaned_is_refused_unless_its_metadata_is_kept()
    {
        var (alice, _) = await node.RegisterTwo();
        var client = await alice.Grant(AutonomyLevel.Autonomous);
        var scan = await File.ReadAllBytesAsync(Repository.PathOfFixture("media", "tagged.tif"));
        var base64 = Convert.ToBase64String(scan);

        Assert.Contains("keep_metadata", await client.Fail("create_content", new { base64 }));
        var kept = await client.Call("create_content", new { base64, keep_metadata = true });
        Assert.Equal("kept", $"{kept["result"]!["metadata"]}");
    }

    [Fact]
    public async Task A_reply_with_a_file_and_a_mention_is_the_persons_through_the_device()
    {
        var (alice, bob) = await node.RegisterTwo();
        var client = await alice.Grant(AutonomyLevel.Autonomous);
        var question = await bob.Post("Pictures?");
        await alice.Post("by hand");

        var cid = $"{(await client.Call("create_content", new { base64 = Png }))["result"]!["cid"]}";
        var attachments = new[] { new { cid, alt = "A dot" } };
        var done = await client.Call(
            "create_post", new { text = $"Here, @{bob.Did}\r\n🌍", reply_to = $"{question}", quote = (string?)null, attachments });

        var posts = await alice.ListPosts();
        Assert.Equal(["agent", ""], posts.Select(post => post.Through));
        Assert.Equal($"{done["result"]!["post"]}", posts[0].Id);
        Assert.Equal($"Here, @{bob.Did}\n🌍", posts[0].Text);
        Assert.Equal($"{question}", posts[0].ReplyTo);
        Assert.Equal([bob.Did], posts[0].Mentions);
        Assert.Equal(
            new FeedAttachment { Cid = cid, MediaType = "image/png", Alt = "A dot", Width = 1, Height = 1 },
            Assert.Single(posts[0].Attachments));
        Assert.Equal(Convert.FromBase64String(Png), await node.Gateway.Http.GetByteArrayAsync($"/v1/files/{cid}"));

        // Deleting is irreversible, so this level asks.
        var deletion = await client.Call("delete_post", new { post = posts[0].Id });
        await alice.Approve((long)deletion["decision"]!);
        await client.Await(deletion, "done");
        Assert.Single(await alice.ListPosts());
    }

    [Fact]
    public async Task A_post_that_was_deleted_can_be_made_again()
    {
        var alice = await node.Register();
        var client = await alice.Grant(AutonomyLevel.FullyAutonomous);
        var post = $"{(await client.Call("create_post", new { text = "again" }))["result"]!["post"]}";
        await client.Call("delete_post", new { post });

        await client.Call("create_post", new { text = "again" });

        Assert.NotEqual(post, Assert.Single(await alice.ListPosts()).Id);
    }

    [Fact]
    public async Task Retries_post_once_and_a_new_key_posts_again()
    {
        var alice = await node.Register();
        var client = await alice.Grant(AutonomyLevel.Autonomous);

        var racing = await Task.WhenAll(
            Enumerable.Range(0, 5).Select(_ => client.Call("create_post", new { text = "once", language = "en" })));
        var reordered = await client.Call("create_post", new { language = "en", text = "once", reply_to = "" });
        Assert.Single(racing.Append(reordered).Select(answer => $"{answer["result"]!["post"]}").Distinct());

        await client.Call("create_post", new { text = "once", language = "en", idempotency_key = "k" });
        await client.Call("create_post", new { text = "once", language = "en", idempotency_key = "k" });
        Assert.StartsWith(
            "DECISION_CONFLICT", await client.Fail("create_post", new { text = "other", idempotency_key = "k" }));
        Assert.Equal(2, (await alice.ListPosts()).Count);
    }

    [Fact]
    public async Task A_follow_that_was_taken_back_can_be_made_again_and_two_requests_make_friends()
    {
        var (alice, bob) = await node.RegisterTwo();
        var hers = await alice.Grant(AutonomyLevel.Autonomous);
        var his = await bob.Grant(AutonomyLevel.Autonomous);

        foreach (var unfollow in (bool[])[false, true, false])
        {
            await hers.Call("follow", new { did = bob.Did, unfollow });
            Assert.Equal(!unfollow, (await node.Client.GetEdgeAsync(alice.Person.Did, bob.Person.Did)).Found);
        }

        Assert.Equal(
            "requested", $"{(await hers.Call("send_friend_request", new { did = bob.Did }))["result"]!["friendship"]}");
        Assert.Equal(
            "friends", $"{(await his.Call("send_friend_request", new { did = alice.Did }))["result"]!["friendship"]}");
        Assert.Equal(
            bob.Did,
            $"{(await hers.Call("read_graph", new { relation = "friends" }))["friends"]!["people"]![0]!["did"]}");
    }

    [Fact]
    public async Task Only_the_owner_approves_and_the_log_never_holds_the_text()
    {
        var (alice, bob) = await node.RegisterTwo();
        var client = await alice.Grant(AutonomyLevel.Manual) with { Capabilities = new { elicitation = new { } } };

        var waiting = await client.Call("create_post", new { text = "confidential" });
        var id = (long)waiting["decision"]!;
        var pending = Assert.Single(await alice.Grants.ListDecisionsAsync(new() { Open = true }));
        Assert.Equal("""{"text":"confidential"}""", pending.Arguments);

        var claimed = await Answer(client, "confidential", $"{id}");
        Assert.Equal("awaiting-approval", $"{claimed["structuredContent"]!["status"]}");
        await bob.Grants.ApproveAsync(id, pending.Decision.Digest).AssertRefused("DECISION_UNKNOWN");
        await node.Agents.Approve(pending.Decision).AssertRefused("only deny");
        await alice.Grants.ApproveAsync(id, new string('0', 64)).AssertRefused("digest");
        Assert.DoesNotContain(
            (await node.Agents.ListDecisionsAsync(new() { Open = true })).Decisions, open => open.Id == id);
        Assert.Empty(await alice.ListPosts());

        await alice.Approve(id);
        await client.Await(waiting, "done");

        await alice.Approve(id).AssertRefused("awaits no approval");
        Assert.Single(await alice.ListPosts());
        Assert.Empty((await alice.Grants.GetDecisionAsync(id)).Arguments);
        var log = await node.Agents.ReadDecisionLogAsync(new() { Agent = pending.Decision.Agent });
        Assert.Equal(5, log.Entries.Count);
        Assert.DoesNotContain("confidential", $"{log}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_approval_in_the_client_holds_once_and_only_for_the_arguments_that_were_shown()
    {
        var (alice, bob) = await node.RegisterTwo();
        var client = await alice.Grant(AutonomyLevel.Advisory) with { Capabilities = new { elicitation = new { } } };
        const string text = "kind words\ntext:\u202Eevil";

        var asked = (await client.Send("tools/call", new { name = "create_post", arguments = new { text } })).Result;
        var state = $"{asked["requestState"]}";

        Assert.Equal(
            "Let laptop call create_post in your name?\ntext:\n| kind words\n| text:\\u{202E}evil",
            $"{asked["inputRequests"]!["approval"]!["params"]!["message"]}");
        Assert.Matches("DECISION_CONFLICT.*another call", $"{await Answer(client, "cruel words", state)}");
        Assert.Matches(
            "DECISION_UNKNOWN", $"{await Answer(await bob.Grant(AutonomyLevel.Advisory), text, state)}");
        Assert.Empty(await alice.ListPosts());

        Assert.Equal("client", $"{(await Answer(client, text, state))["structuredContent"]!["approvedWith"]}");
        await Answer(client, text, state);

        Assert.Matches("DECISION_CONFLICT", $"{await Answer(client, "cruel words", state)}");
        Assert.Equal(text, Assert.Single(await alice.ListPosts()).Text);
    }

    [Fact]
    public async Task Without_an_explicit_answer_an_act_waits_for_the_owners_key()
    {
        var alice = await node.Register();
        var client = await alice.Grant(AutonomyLevel.Advisory) with { Capabilities = new { elicitation = new { } } };
        string[] answers =
        [
            """{"action":"accept"}""", """{"action":"accept","content":{}}""", """{"action":"accept","content":true}""",
            """{"action":"accept","content":{"approve":"true"}}""", """{"action":"cancel"}""", """{"action":"decline"}""",
            """{"action":"decline","content":{"approve":true}}""", "null",
        ];

        foreach (var answer in answers)
        {
            var state = await RequestForm(client, text: answer);
            Assert.Equal("awaiting-approval", GetStatus(await Answer(client, text: answer, state, answer)));
            Assert.Equal("awaiting-approval", GetStatus(await Answer(client, text: answer, state)));
        }

        var repeated = await client.Call("create_post", new { text = answers[0] });
        await alice.Approve((long)repeated["decision"]!);
        await client.Await(repeated, "done");
        Assert.Equal("key", $"{(await client.Call("create_post", new { text = answers[0] }))["approvedWith"]}");
        Assert.Single(await alice.ListPosts());
    }

    [Fact]
    public async Task A_client_cannot_approve_what_its_user_has_denied_in_it()
    {
        var alice = await node.Register();
        var client = await alice.Grant(AutonomyLevel.Advisory) with { Capabilities = new { elicitation = new { } } };
        var first = await RequestForm(client, "no");
        var twin = await RequestForm(client, "no", key: "twin");

        var denied = await Answer(client, "no", first, """{"action":"accept","content":{"approve":false}}""");
        var repeated = await client.Call("create_post", new { text = "no" });

        Assert.Equal("denied", GetStatus(denied));
        Assert.Equal("denied", GetStatus(await Answer(client, "no", first)));
        Assert.Equal("awaiting-approval", GetStatus(await Answer(client, "no", twin)));
        Assert.Equal("awaiting-approval", GetStatus(await Answer(client, "no", $"{repeated["decision"]}")));
    }

    [Fact]
    public async Task An_assisted_act_waits_and_after_a_denial_the_same_call_needs_the_owners_key()
    {
        var alice = await node.Register();
        var client = await alice.Grant(AutonomyLevel.Assisted);

        var first = await client.Call("create_post", new { text = "hasty" });
        await alice.Grants.DenyAsync((long)first["decision"]!);
        var again = await client.Call("create_post", new { text = "hasty" });
        var second = (await Answer(client, "hasty", $"{again["decision"]}"))["structuredContent"]!;

        Assert.Equal(["scheduled", "awaiting-approval"], [$"{first["status"]}", $"{second["status"]}"]);
        Assert.Empty(await alice.ListPosts());
    }

    [Fact]
    public async Task Of_waiting_follows_and_unfollows_the_last_call_comes_last()
    {
        var (alice, bob) = await node.RegisterTwo();
        var client = await alice.Grant(AutonomyLevel.Assisted);

        foreach (var unfollow in (bool[])[false, true, false, false])
        {
            await client.Call("follow", new { did = bob.Did, unfollow });
        }

        var waiting = await alice.Grants.ListDecisionsAsync(new() { Open = true });
        Assert.Equal(
            [false, true, false], waiting.Select(one => one.Arguments.Contains("unfollow", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_call_with_a_hosts_slips_and_the_assistants_names_is_the_same_act()
    {
        var alice = await node.Register();
        var client = await alice.Grant(AutonomyLevel.FullyAutonomous);

        var first = await client.Call(
            "create_post", new { content = "hi 👋", visibility = "Public", attachments = "[]", wait_for_previous = true });
        var retry = await client.Call("create_post", new { text = "hi 👋" });

        Assert.Equal($"{first["decision"]}", $"{retry["decision"]}");
        Assert.Equal("hi 👋", Assert.Single(await alice.ListPosts()).Text);
    }

    [Fact]
    public async Task Bad_calls_are_refused_with_their_cause_and_leave_no_file()
    {
        var (alice, bob) = await node.RegisterTwo();
        var client = await alice.Grant(AutonomyLevel.FullyAutonomous);
        var foreign = await bob.Post("mine");
        var nobody = $"{Protocol.Examples.Bob.Did}";
        var attachments = new[] { new { cid = "bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e" } };

        Assert.Matches("at most 8000 bytes", await client.Fail("create_post", new { text = new string('x', 8_001) }));
        Assert.Matches(
            "at most 1048576 bytes", await client.Fail("create_content", new { text = new string('x', 1 << 20) }));
        Assert.Matches(
            "visibility cannot be honored",
            await client.Fail("create_post", new { text = "x", visibility = "friends" }));
        Assert.Matches(
            "'/public': there is no such", await client.Fail("create_post", new { text = "x", @public = false }));
        Assert.Matches("text must be given", await client.Fail("create_post", new { text = " " }));
        Assert.Matches(
            "base64 must be", await client.Fail("create_content", new { base64 = "data:image/png;base64,AAAA" }));
        Assert.Matches("search for people", await client.Fail("follow", new { did = "bob" }));
        Assert.Empty(await alice.Grants.ListDecisionsAsync(new()));

        Assert.Matches(
            "does not exist", await client.Fail("create_post", new { text = "x", reply_to = new string('1', 64) }));
        Assert.Matches("not among the files", await client.Fail("create_post", new { text = "x", attachments }));
        Assert.Matches("somebody else", await client.Fail("delete_post", new { post = $"{foreign}" }));
        Assert.Matches("nobody is registered", await client.Fail("follow", new { did = nobody }));
        Assert.Matches("PERSON_NOT_FOUND", await client.Fail("read_profile", new { did = nobody }));
        Assert.Empty(await alice.ListPosts());
        Assert.Empty((await node.Client.Content(alice.Key).ListPinsAsync()).Pins);
    }

    [Fact]
    public async Task The_emergency_stop_holds_back_acts_and_lets_clients_read()
    {
        var alice = await node.Register();
        var client = await alice.Grant(AutonomyLevel.Advisory);
        var waiting = await client.Call("create_post", new { text = "later" });

        await node.Agents.StopAllAgentsAsync(new());
        try
        {
            await alice.Approve((long)waiting["decision"]!);
            Assert.StartsWith("AGENTS_STOPPED", await client.Fail("create_post", new { text = "now" }));
            Assert.Matches("waits until they resume", await client.Fail("create_post", new { text = "later" }));
            await alice.Post("by hand");
            Assert.Single((await client.Call("read_feed"))["posts"]!.AsArray());
        }
        finally
        {
            await node.Agents.ResumeAgentsAsync(new());
        }

        await client.Await(waiting, "done");
    }

    [Fact]
    public async Task An_agent_posts_with_the_same_tool_under_its_own_did_and_an_override_deletes_the_post()
    {
        var herald = await node.Agents.StartAgentAsync(new() { Name = "herald" });

        var decision = Assert.Single(await node.Agents.Decide("herald", """create_post {"text":"Hear ye"}"""));
        await node.Agents.Await(decision.Id, DecisionState.Done);

        Assert.Equal(
            "Hear ye",
            Assert.Single((await node.Client.PublicFeeds().ListAsync(FeedKind.Profile, herald.Did)).Posts).Text);
        var overridden = await node.Agents.OverrideDecisionAsync(new() { Id = decision.Id });
        await node.Agents.Await(overridden.UndoneBy, DecisionState.Done);
        Assert.Empty((await node.Client.PublicFeeds().ListAsync(FeedKind.Profile, herald.Did)).Posts);
    }

    private static string GetStatus(JsonNode result) => $"{result["structuredContent"]!["status"]}";

    /// <returns>The question's state.</returns>
    private static async Task<string> RequestForm(McpSession client, string text, string? key = null)
    {
        var call = new { name = "create_post", arguments = new { text, idempotency_key = key } };
        var asked = (await client.Send("tools/call", call)).Result;
        var form = asked["inputRequests"]!["approval"]!["params"]!["requestedSchema"]!;
        Assert.Equal("approve", $"{form["required"]![0]}");
        Assert.Null(form["properties"]!["approve"]!["default"]);
        return $"{asked["requestState"]}";
    }

    private static async Task<JsonNode> Answer(McpSession client, string text, string requestState, string answer = Yes)
    {
        var inputResponses = new { approval = JsonNode.Parse(answer) };
        var call = new { name = "create_post", arguments = new { text }, requestState, inputResponses };
        return (await client.Send("tools/call", call)).Result;
    }
}
