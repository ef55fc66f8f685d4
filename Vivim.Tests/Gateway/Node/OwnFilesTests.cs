using System.Runtime.Versioning;

namespace Vivim.Tests.Gateway.Node;

/// <summary>Another user of the machine who can open a node's databases can lock them, and so stop the chain.</summary>
[SystemTest(SystemPart.Node)]
public sealed class OwnFilesTests
{
    private const UnixFileMode Others = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    [Fact]
    [SupportedOSPlatform("linux")]
    public async Task No_other_user_can_open_a_file_of_a_node_not_even_one_that_was_copied_back()
    {
        Need.Linux();
        using var files = new NodeFiles();
        await using (var node = await NodeProcess.StartAsync(files)) await node.StopAsync();
        Assert.Empty(Open(files.Data));

        // As `cp` without -p leaves it.
        var copied = Path.Combine(files.Data, "chain.db");
        File.SetUnixFileMode(copied, File.GetUnixFileMode(copied) | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        await using var restarted = await NodeProcess.StartAsync(files);
        Assert.Empty(Open(files.Data));
        await restarted.StopAsync();
    }

    /// <summary>Files and folders that others than their owner have access to.</summary>
    [SupportedOSPlatform("linux")]
    private static List<string> Open(string folder) =>
        [.. Directory.EnumerateFileSystemEntries(folder, "*", SearchOption.AllDirectories)
            .Where(path => (File.GetUnixFileMode(path) & Others) != UnixFileMode.None)];
}
