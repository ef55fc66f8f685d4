using Vivim.Tests.Social.Replicas;

namespace Vivim.Tests.Cli.Commands.Filtering;

/// <summary>Reposts, warnings, muted words, the control of threads and stolen keys, by the command line at two operators.</summary>
[SystemTest(SystemPart.Node)]
public sealed class FeedControlCommandTests(SyncOperators operators) : IClassFixture<SyncOperators>
{
    [Fact]
    public async Task An_author_limits_and_hides_replies_at_every_operator()
    {
        await Task.WhenAll(operators.Register("ann"), operators.Register("bob"));
        var post = await Publish("post Opinions? --replies nobody --key ann");
        await operators.CatchUp();
        Assert.Equal("REPLIES_LIMITED", await operators.Reason($"post Early --reply-to {post} --key bob", node: 1));

        var (_, _, remark) = await operators.Invoke($"replies limit {post} everybody --key ann");
        var reply = await Publish($"post Rude --reply-to {post} --key bob", node: 1);
        await operators.Run($"replies hide {reply} --key ann");
        await operators.CatchUp();

        Assert.Contains("This choice is public", remark, StringComparison.Ordinal);
        Assert.DoesNotContain(reply, await Read($"thread {post}", node: 1), StringComparison.Ordinal);
        Assert.Contains("hidden from other readers", await Read($"thread {post} --key bob", node: 1), StringComparison.Ordinal);
        await operators.Run($"replies unhide {reply} --key ann");
        Assert.Contains(reply, await Read($"thread {post}"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_warned_post_is_folded_reposted_once_and_muted_by_a_word()
    {
        await Task.WhenAll(operators.Register("cy"), operators.Register("di"));
        var post = await Publish("post Tarantula --warning Spiders --key cy");
        await operators.Run($"edit {post} Huntsman --key cy");
        var repost = await Publish($"repost {post} --key di");

        var feed = await Read("feed cy");
        var preview = await operators.Nodes[0].Http.GetStringAsync(new Uri($"/post/{post}", UriKind.Relative));
        Assert.Contains("opens: Spiders", feed, StringComparison.Ordinal);
        Assert.Contains("reposts: 1", feed, StringComparison.Ordinal);
        Assert.Contains("Content warning: Spiders", preview, StringComparison.Ordinal);
        Assert.DoesNotContain("Huntsman", feed + preview, StringComparison.Ordinal);
        Assert.Contains("Huntsman", await Read($"thread {post}"), StringComparison.Ordinal);
        Assert.Matches($"repost .* {post} at ", await Read("notifications --key cy"));
        Assert.Equal("ALREADY_REPOSTED", await operators.Reason($"repost {repost} --key di"));

        await operators.Run($"repost {post} --undo --key di");
        await operators.Run("mute-word HUNTSMAN --key di");
        Assert.Equal("NOT_REPOSTED", await operators.Reason($"repost {post} --undo --key di"));
        Assert.DoesNotContain(post, await Read("feed --public --key di"), StringComparison.Ordinal);
        await operators.Run("mute-word huntsman --undo --key di");
        Assert.Contains(post, await Read("feed --public --key di"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_command_warns_of_a_thiefs_device_and_key_operation_but_not_of_its_own()
    {
        var did = await operators.Register("eve");
        await operators.AddDevice("eve", "tablet");
        Directory.CreateDirectory(operators.Folder.PathOf("thief"));
        File.Copy(operators.Folder.PathOf("keys/eve"), operators.Folder.PathOf("thief/eve"));
        Assert.Empty(await WarningsOf("feed --key eve"));

        var request = (await operators.Run($"device add spy --for {did}", keys: "thief"))["request"];
        var spy = (await operators.Run($"device approve spy {request} --allow follow --key eve", keys: "thief"))["device"];
        Assert.Contains($"the device {spy} was added elsewhere", await WarningsOf("feed --key eve"), StringComparison.Ordinal);
        Assert.Contains($"{spy}", await WarningsOf("notifications --key tablet"), StringComparison.Ordinal);
        await operators.Run("id confirm --key eve");
        Assert.Empty(await WarningsOf("feed --key eve"));

        await operators.Run($"id rotate loot --new-recovery {operators.Folder.PathOf("loot.recovery")} --key eve", keys: "thief");
        Assert.Matches(
            @"replaced your recovery code .* undo it within 7[12] h \d+ min: vivim id undo", await WarningsOf("feed --key eve"));
        var (_, _, question) = await operators.Invoke("account delete --key loot", keys: "thief");
        Assert.Contains("AI clients are signed out", question, StringComparison.Ordinal);
        await operators.Run("account delete --yes --key loot", keys: "thief");
        Assert.Contains("your account was deleted", await WarningsOf("feed --key tablet"), StringComparison.Ordinal);

        await operators.Run($"id undo eve2 --recovery {operators.Folder.PathOf("eve.recovery")}");
        Assert.DoesNotContain("vivim id confirm", await WarningsOf("feed --key eve2"), StringComparison.Ordinal);
    }

    private async Task<string> Publish(string command, int node = 0) => $"{(await operators.Run(command, node))["transactionId"]}";

    private async Task<string> Read(string command, int node = 0)
    {
        var (exitCode, output, error) = await operators.Invoke(command, node);
        Assert.True(exitCode == 0, error);
        return output;
    }

    private async Task<string> WarningsOf(string command) => (await operators.Invoke(command)).Error;
}
