using Google.Protobuf;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Tokens;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway.Ai;
using Vivim.Tests.Gateway.Content;

namespace Vivim.Tests.Social.Moderation;

[SystemTest(SystemPart.Node)]
public sealed class ModerationTests(ModeratedNode node) : IClassFixture<ModeratedNode>
{
    [Fact]
    public async Task A_takedown_covers_all_revisions_and_blocks_and_names_who_shares_a_file()
    {
        using Poster author = await node.JoinAsync(), other = await node.JoinAsync();
        SampleFile large = new(UnixFs.LeafBytes + 9, seed: 1), shared = new(500, seed: 2);
        List<Cid> files = [large.Cid, new Cid(CidCodec.Raw, large.Tree.Leaves[1]), shared.Cid];
        author.Person.OnPublished = document => files.Add(Cid.Of(CidCodec.Raw, document));
        var post = await author.PostAsync("first", large);
        await author.Person.EditAsync(Hash256.FromHex(post), await author.DraftAsync("aardvark", shared));
        var copy = await other.PostAsync("bittern", shared);

        Assert.Contains(copy, await node.RunAsync("takedown", "add", $"https://a.example/post/{post}?x", "--reason", "notice 17"));

        Assert.Equal(5, files.Count);
        foreach (var file in files) Assert.False(await node.ServesAsync(file));
        Assert.False(await node.FindsAsync("aardvark"));
        Assert.True(await node.FindsAsync("bittern"));
        Assert.Equal("FILE_TAKEN_DOWN", await AiNode.ReasonAsync(other.DraftAsync("again", large)));
        Assert.Empty(await node.Process.Client.Content(other.Key).ListUploadsAsync());
        Assert.Contains("notice 17", await ExplainAsync(author));
        Assert.DoesNotContain("notice 17", await ExplainAsync(other));
        using var http = new HttpClient();
        Assert.DoesNotContain($"{shared.Cid}", await http.GetStringAsync(new Uri(node.Process.Http, $"/post/{copy}")));
        using var preview = await http.GetAsync(new Uri(node.Process.Http, $"/post/{post}"));
        Assert.DoesNotContain("aardvark", await preview.Content.ReadAsStringAsync());
        await node.RunAsync("takedown", "add", copy, "--reason", "may be appealed");
        Assert.Contains("--include-shared", await node.RunAsync("takedown", "purge", post));

        await node.RunAsync("takedown", "add", $"{shared.Cid}", "--reason", "notice 18");
        Assert.Contains($"{shared.Cid} still covers", await node.RunAsync("takedown", "lift", post[..12]));
        // The edit has withdrawn the first text. Its attachment has a lasting pin.
        var firstText = files[3];
        await Eventually.Async(async () => !await node.ServesAsync(firstText));
        foreach (var file in files) Assert.Equal(file != shared.Cid && file != firstText, await node.ServesAsync(file));
        Assert.True(await node.FindsAsync("aardvark"));
        Assert.Contains("lifted by did:key:", await node.RunAsync("takedown", "list", "--all"));

        async Task<string> ExplainAsync(Poster reader) =>
            $"{await node.Process.Client.Feeds(reader.Key).ExplainAsync(Hash256.FromHex(post))}";
    }

    [Fact]
    public async Task An_edit_after_a_takedown_loses_its_own_files_but_takes_nobody_elses_down()
    {
        using Poster author = await node.JoinAsync(), victim = await node.JoinAsync();
        SampleFile own = new(500, seed: 3), foreign = new(500, seed: 4);
        await victim.PostAsync("mine", foreign);
        var post = await author.PostAsync("rude");
        await node.Operator.AddTakedownAsync(new() { Target = post, Reason = "rude" });

        await author.Person.EditAsync(Hash256.FromHex(post), await author.DraftAsync("caribou", own, foreign));

        await Eventually.Async(async () => !await node.ServesAsync(own.Cid));
        Assert.True(await node.ServesAsync(foreign.Cid));
        await node.Operator.LiftTakedownAsync(new() { Target = post });
        await Eventually.Async(() => node.FindsAsync("caribou"));
    }

    [Fact]
    public async Task A_purge_of_an_impersonator_leaves_no_copy_and_spares_the_copied_picture()
    {
        using Poster fake = await node.JoinAsync(), real = await node.JoinAsync();
        SampleFile portrait = new(500, seed: 5), unposted = new(50_000, seed: 6);
        await real.Person.SetProfileAsync(await real.DraftAsync("Dora", portrait));
        await fake.Person.SetProfileAsync(await fake.DraftAsync("Dora dromedary", portrait));
        await fake.DraftAsync("", unposted);
        using var disguised = new MemoryStream("a hidden dromedary"u8.ToArray());
        await node.Process.Client.Content(fake.Key).PutAsync(disguised, reason: "received attachment");
        var post = await fake.PostAsync("a dromedary");
        await Eventually.Async(() => node.FindsAsync("dromedary"));
        await real.Moderation.SubmitReportAsync(new() { Target = post, Reason = ReportReason.Misleading });

        await node.RunAsync("takedown", "add", fake.Did, "--reason", "impersonation", "--keep-shared");

        var people = node.Process.Client.People(real.Key);
        Assert.Equal(real.Did, Assert.Single(await people.SearchAsync("Dora")).Did);
        Assert.Empty((await people.GetProfilesAsync([fake.Person.Did]))[0].Name);
        Assert.False(await node.ServesAsync(unposted.Cid));
        Assert.Null(await node.FindItemAsync(post));
        Assert.Contains("impersonation", (await Assert.ThrowsAsync<VivimException>(() => fake.PostAsync("back"))).Message);
        byte[][] traces = ["dromedary"u8.ToArray(), unposted.Bytes[..64]];
        Assert.All(traces, trace => Assert.NotEmpty(ModeratedNode.FindCopies(node.Files.Data, trace)));

        await node.RunAsync("takedown", "purge", fake.Did);

        Assert.All(traces, trace => Assert.Empty(ModeratedNode.FindCopies(node.Files.Data, trace)));
        Assert.True(await node.ServesAsync(portrait.Cid));
    }

    [Fact]
    public async Task A_moderator_decides_reports_appeals_and_proposals_and_can_do_nothing_else()
    {
        using Poster author = await node.JoinAsync(), reader = await node.JoinAsync();
        using var key = SigningKey.Generate();
        await node.RunAsync("operator", "admit", AdmissionCode.Of(Did.OfKey(key.PublicKey)), "--moderate-only");
        var moderator = node.Process.Client.Moderation(key);
        var picture = new SampleFile(500, seed: 8);
        var post = await author.PostAsync("you egret", picture);
        var report = new SubmitReportRequest { Target = post, Reason = ReportReason.Abuse, Comment = "'; --\0" };
        Assert.Equal(await reader.Moderation.SubmitReportAsync(report), await reader.Moderation.SubmitReportAsync(report));
        await author.Person.DeleteAsync(Hash256.FromHex(post));
        Assert.Equal("you egret", Assert.Single((await node.FindItemAsync(post))!.Reports).Snapshot.Text);
        Assert.Contains($"{picture.Cid}", (await moderator.ListQueueAsync(new())).WithheldFiles);
        Assert.Equal(picture.Bytes, (await moderator.ReadEvidenceAsync(new() { Cid = $"{picture.Cid}" })).Data.ToByteArray());

        await moderator.AddTakedownAsync(new() { Target = post, Reason = "insult" });
        var appeal = new AppealTakedownRequest { Target = post, Text = "a fine bird" };
        Assert.Equal("TAKEDOWN_UNKNOWN", await AiNode.ReasonAsync(reader.Moderation.AppealTakedownAsync(appeal)));
        Assert.Empty((await author.Moderation.AppealTakedownAsync(appeal)).Log);
        Assert.Matches("(?s)you egret.*a fine bird", await node.RunAsync("moderation", "queue"));
        await moderator.RejectAppealAsync(new() { Target = post, Reason = "still rude" });
        Assert.Equal("still rude", (await author.Moderation.ListOwnTakedownsAsync())[0].Appeals[0].Rejection);
        Assert.Equal("TAKEDOWN_CONFLICT", await AiNode.ReasonAsync(author.Moderation.AppealTakedownAsync(appeal)));

        await node.RunAsync("agents", "start", "moderation");
        var spam = await author.PostAsync("free money");
        var item = await Eventually.ValueAsync(() => node.FindItemAsync(spam), found => found is not null, _ => "no proposal");
        Assert.Equal("free money", item!.Subject.Text);
        await moderator.DecideProposalAsync(new() { Id = item.Proposal.Id, Digest = item.Proposal.Digest, Approve = true });
        await Eventually.Async(async () => !await node.FindsAsync("money"));

        var closed = await Eventually.ValueAsync(
            () => moderator.ListClosedDecisionsAsync(new()), page => page.Decisions.Count > 0, _ => "nothing is closed");
        Assert.Equal(item.Proposal.Id, Assert.Single(closed.Decisions).Id);
        Assert.DoesNotContain("no action", await node.RunAsync("agents", "decisions", "moderation"));
        Assert.Contains("no action", await node.RunAsync("agents", "decisions", "moderation", "--all"));
        Assert.Equal("DECISION_UNKNOWN", await AiNode.ReasonAsync(moderator.UndoDecisionAsync(new() { Id = 1 << 30 })));
        await moderator.UndoDecisionAsync(new() { Id = item.Proposal.Id, Reason = "a joke" });
        await Eventually.Async(() => node.FindsAsync("money"));

        using var overseer = SigningKey.Generate();
        await node.RunAsync("operator", "admit", AdmissionCode.Of(Did.OfKey(overseer.PublicKey)), "--oversee-agents");
        var compensation = new OverrideDecisionRequest { Id = item.Proposal.Id, Compensation = new() { Tool = "label_post" } };
        Task[] forbidden =
        [
            node.Process.Client.OperateAgents(overseer).OverrideDecisionAsync(compensation),
            moderator.PurgeTakedownAsync(new() { Target = post }),
            node.Process.Client.OperateAgents(key).ListDecisionsAsync(new()),
            reader.Moderation.ListQueueAsync(new()),
        ];
        foreach (var call in forbidden) Assert.Equal("NOT_AN_OPERATOR", await AiNode.ReasonAsync(call));
    }

    [Fact]
    public async Task A_report_is_the_same_before_and_after_the_feeds_take_in_its_text_but_not_after_an_edit()
    {
        using Poster author = await node.JoinAsync(), reader = await node.JoinAsync();
        var post = await author.PostAsync("rude");
        var report = new SubmitReportRequest { Target = post, Reason = ReportReason.Abuse };
        // The takedown keeps the next text out of the feeds, as a slow fetch would.
        await node.Operator.AddTakedownAsync(new() { Target = post, Reason = "rude" });
        await author.Person.EditAsync(Hash256.FromHex(post), await author.DraftAsync("you ibis", new SampleFile(500, seed: 9)));
        var first = await reader.Moderation.SubmitReportAsync(report);

        await node.Operator.LiftTakedownAsync(new() { Target = post });
        await Eventually.Async(() => node.FindsAsync("ibis"));

        Assert.Equal(first, await reader.Moderation.SubmitReportAsync(report));
        await author.Person.EditAsync(Hash256.FromHex(post), new Draft("you jackal"));
        Assert.NotEqual(first, await reader.Moderation.SubmitReportAsync(report));
    }

    [Fact]
    public async Task The_largest_picture_of_a_reported_message_reaches_only_the_moderators()
    {
        using Poster author = await node.JoinAsync(), reader = await node.JoinAsync();
        var picture = new ReportedPicture { Data = ByteString.CopyFrom(new SampleFile(8 << 20).Bytes) };
        var message = new ReportedMessage { Author = author.Did, Text = "made up", IsProven = true, Pictures = { picture } };

        var report = await reader.Moderation.SubmitReportAsync(
            new() { Target = author.Did, Reason = ReportReason.Abuse, Messages = { message } });

        var queued = (await node.FindItemAsync(author.Did))!.Reports[0].Messages[0];
        Assert.False(queued.IsProven);
        Assert.Equal(picture.Data.Memory, (await node.Operator.ReadEvidenceAsync(new() { Cid = queued.Pictures[0].Cid })).Data.Memory);
        Assert.False(await node.ServesAsync(Cid.Parse(queued.Pictures[0].Cid)));
        await node.RunAsync("moderation", "dismiss", report.Id);
        Assert.Null(await node.FindItemAsync(author.Did));
    }

    [Fact]
    public async Task An_account_moves_in_without_the_file_that_is_taken_down_here()
    {
        var vivim = new CommandLine(node.Files.PathOf("mover"));
        var picture = new SampleFile(500, seed: 7);
        await File.WriteAllBytesAsync(node.Files.PathOf("picture"), picture.Bytes);
        await vivim.RegisterAsync(node.Process);
        await vivim.DoAsync(node.Process, "post", "heron", "--attach", node.Files.PathOf("picture"));
        await vivim.DoAsync(node.Process, "account", "export", node.Files.PathOf("export"));
        await node.RunAsync("takedown", "add", $"{picture.Cid}", "--reason", "notice 19");
        await node.RunAsync("takedown", "purge", $"{picture.Cid}");

        var (exitCode, _, error) = await vivim.RunAsync(node.Process, "account", "import", node.Files.PathOf("export"));

        Assert.True(exitCode == 0, error);
        Assert.Contains("has taken it down", error);
        Assert.Contains("vivim takedown mine", (await vivim.RunAsync(node.Process, "notifications")).Error);
        Assert.Contains("notice 19", (await vivim.RunAsync(node.Process, "takedown", "mine")).Output);
    }

    [Theory]
    [InlineData("nonsense", "why", "INVALID_ARGUMENT")]
    [InlineData("00000000000000000000000000000000000000000000000000000000000000AB", " \n", "INVALID_ARGUMENT")]
    [InlineData("00000000000000000000000000000000000000000000000000000000000000AB", "why", "POST_NOT_FOUND")]
    public async Task A_mistake_is_refused(string target, string reason, string refusal) =>
        Assert.Equal(refusal, await AiNode.ReasonAsync(node.Operator.AddTakedownAsync(new() { Target = target, Reason = reason })));
}
