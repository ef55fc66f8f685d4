using Vivim.Cli.Output;
using Vivim.Faults.Processes;

namespace Vivim.Tests.Cli;

[SystemTest(SystemPart.Node)]
public sealed class UnfinishedFileTests
{
    [Fact]
    public async Task A_download_writes_through_no_link_or_pipe_that_has_the_name_of_its_unfinished_file()
    {
        Need.Linux();
        using var folder = new TemporaryFolder();
        var victim = folder.PathOf("victim");
        await File.WriteAllTextAsync(victim, "precious");
        string[][] traps = [["ln", "-s", victim], ["ln", victim], ["mkfifo"]];
        foreach (var (tag, trap) in traps.Index())
        {
            await SystemProgram.RunAsync([.. trap, folder.PathOf($"out.{tag}.partial")]);
            await Assert.ThrowsAsync<CommandFailedException>(() =>
                OutputFile.ResumeAsync(new FileInfo(folder.PathOf("out")), $"{tag}", Task.FromResult));
        }
    }
}
