using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Storage.Backups;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Content;

namespace Vivim.Tests.Agents.Extending;

[SystemTest(SystemPart.Node)]
public sealed class ExtensionRestoreTests
{
    /// <summary>The post is deleted meanwhile, so only the table can bring its tag back.</summary>
    [Fact]
    public async Task The_table_outlasts_the_extensions_removal_a_backup_without_it_and_a_restore_without_it()
    {
        using var files = new NodeFiles();
        using var key = SigningKey.Generate();
        TestExtension.InstallTemplate(files.PathOf("extensions"));
        var without = $"genesis.block-interval = 250ms, workers.backup.directory = \"{files.PathOf("backups")}\"";
        var with = $"{without}, extensions.folder = \"{files.PathOf("extensions")}\", extensions.trending.size = 2";
        await using (var node = await NodeProcess.StartAsync(files, with))
        {
            var ann = node.Client.As(key);
            await ann.RegisterAsync();
            var post = await ann.PostAsync(new("Morning") { Tags = ["coffee"] });
            await AwaitTags(node, """["coffee"]""");
            await ann.DeleteAsync(Hash256.FromHex(post.TransactionId));
            await node.StopAsync();
        }

        await using (var node = await NodeProcess.StartAsync(files, without))
        {
            await new CommandLine(files.PathOf("keys")).DoAsync(
                node, "backup", "create", "--key", Path.Combine(files.Data, "keys", "operator.key"));
            await node.StopAsync();
        }

        Directory.Move(files.Data, files.PathOf("lost"));
        new BackupRestore(BackupCheck.Restore).Restore(BackupFolder.List(files.PathOf("backups"))[0].Path, files.Data);
        Directory.Move(Path.Combine(files.PathOf("lost"), "keys"), Path.Combine(files.Data, "keys"));
        await using (var node = await NodeProcess.StartAsync(files, without))
        {
            await node.StopAsync();
            Assert.Contains(node.Output, line => line.Contains("absent extension trending", StringComparison.Ordinal));
        }

        await using var restored = await NodeProcess.StartAsync(files, with);
        await AwaitTags(restored, """["coffee"]""");
    }

    internal static async Task AwaitTags(NodeProcess node, string expected)
    {
        using var http = new HttpClient { BaseAddress = node.Http };
        await Eventually.ValueAsync(() => http.GetStringAsync("/extensions/trending/tags"), tags => tags == expected, tags => tags);
    }
}
