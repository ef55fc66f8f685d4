using Vivim.Storage.Backups;

namespace Vivim.Tests.Social.Moderation;

[SoakTest(SoakPart.Clusters)]
public sealed class TakedownRestoreTests(ModeratedNode node) : IClassFixture<ModeratedNode>
{
    [Fact]
    public async Task A_restore_keeps_takedowns_and_appeals_and_the_moderator_still_sees_the_text()
    {
        using var author = await node.JoinAsync();
        var picture = new SampleFile(50_000);
        var post = await author.PostAsync("ferret", picture);
        await node.Operator.AddTakedownAsync(new() { Target = post, Reason = "notice" });
        await author.Moderation.AppealTakedownAsync(new() { Target = post, Text = "it is mine" });
        await node.RunAsync("backup", "create");

        await node.Process.DisposeAsync();
        var lost = node.Files.PathOf("lost");
        Directory.Move(node.Files.Data, lost);
        new BackupRestore(BackupCheck.Chain).Restore(BackupFolder.List(node.Files.PathOf("backups"))[0].Path, node.Files.Data);
        Directory.Move(Path.Combine(lost, "keys"), Path.Combine(node.Files.Data, "keys"));
        await node.InitializeAsync();

        Assert.False(await node.ServesAsync(picture.Cid));
        Assert.False(await node.FindsAsync("ferret"));
        var item = await node.FindItemAsync(post);
        Assert.Equal("it is mine", item!.Appealed.Appeals[0].Text);
        Assert.Equal("ferret", item.Subject.Text);
        await node.Operator.LiftTakedownAsync(new() { Target = post });
        Assert.True(await node.ServesAsync(picture.Cid));
        await Eventually.Async(() => node.FindsAsync("ferret"));
    }
}
