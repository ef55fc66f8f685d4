using System.Diagnostics;
using Vivim.Cli.Output;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Cli;

/// <summary>
/// Runs <c>vivim</c> from a shell against a real node, with pipes, full disks, closed streams and different working folders.
/// </summary>
[SystemTest(SystemPart.Node)]
[Collection(AdministeredCollection.Name)]
public sealed class VivimProgramTests(AdministeredNode fixture)
{
    /// <summary>For a program that ends at once, on a machine that may be busy.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>The folder in which the node was started, as it were: the data folder lies in it.</summary>
    private string Folder => Path.GetFullPath(Path.Combine(fixture.OwnKeyFile, "..", "..", ".."));

    [Theory]
    [InlineData("events --watch")]
    [InlineData("events --watch --json")]
    [InlineData("supervision watch --all")]
    [InlineData("supervision watch --kind started")]
    [InlineData("log tail --watch")]
    public async Task A_stream_ends_at_once_and_quietly_when_its_reader_has_ended(string command)
    {
        Need.Linux();
        await fixture.RunAsync("key", "new", "reader");
        await fixture.RunAsync("id", "register", "--key", "reader");

        // Head ends when it has its line.
        var (output, error) = await ShellAsync($"vivim {command} | head -n 1 > /dev/null; echo ${{PIPESTATUS[0]}}");

        Assert.Equal(($"{ExitCodes.ReaderGone}\n", ""), (output, error));
    }

    [Theory]
    [InlineData("status > /dev/full", ExitCodes.Failure, "The output cannot be written: No space left on device.\n")]
    [InlineData(
        "status --json > /dev/full",
        ExitCodes.Failure,
        "{\"error\":{\"reason\":\"IO_ERROR\",\"message\":\"the output cannot be written: No space left on device\"}}\n")]
    [InlineData("--help > /dev/full", ExitCodes.Failure, "The output cannot be written: No space left on device.\n")]
    [InlineData("status >&-", ExitCodes.Failure, "The output cannot be written: Bad file descriptor.\n")]
    [InlineData("bogus 2>&-", ExitCodes.Usage, "")]
    [InlineData("bogus 2> /dev/full", ExitCodes.Usage, "")]
    public async Task An_output_that_cannot_be_written_is_told_in_one_sentence(string command, int exitCode, string error)
    {
        Need.Linux();
        Assert.Equal(($"{exitCode}\n", error), await ShellAsync($"vivim {command}; echo $?"));
    }

    [Fact]
    public async Task The_operators_key_is_found_in_the_folder_in_which_the_node_was_started_and_never_leaves_the_machine()
    {
        Need.Linux();
        var (members, _) = await ShellAsync("vivim cluster show");
        Assert.EndsWith("Count: 1 node\n", members, StringComparison.Ordinal);

        var (_, elsewhere) = await ShellAsync("cd / && vivim cluster show");
        Assert.Contains(
            "repeat the command in the folder in which you started the node, or add --key FOLDER/data/keys/operator.key",
            elsewhere,
            StringComparison.Ordinal);
        var (_, away) = await ShellAsync("vivim cluster show --node http://vivim.invalid:8081");
        Assert.Contains($"call this folder's node at {fixture.Node.Grpc.OriginalString}, or add --key", away, StringComparison.Ordinal);
        var (_, neighbour) = await ShellAsync("vivim cluster show --node http://127.0.0.1:9");
        Assert.Equal(away, neighbour);
    }

    [Fact]
    public async Task An_argument_that_begins_with_an_at_sign_names_no_file()
    {
        Need.Linux();
        var (_, error) = await ShellAsync("echo hidden > words; vivim status @words");
        Assert.Contains("@words", error, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", error, StringComparison.Ordinal);
    }

    /// <summary>Runs a script in the node's folder. In the script, <c>vivim</c> is the freshly built program with its own keys.</summary>
    private async Task<(string Output, string Error)> ShellAsync(string script)
    {
        var program = NodeProcess.Assembly.Replace("Vivim.Gateway.dll", "vivim.dll", StringComparison.Ordinal)
            .Replace("Vivim.Gateway", "Vivim.Cli", StringComparison.Ordinal);
        var start = new ProcessStartInfo("bash", ["-c", $"vivim() {{ dotnet '{program}' \"$@\"; }}\n{script}"])
        {
            WorkingDirectory = Folder,
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["VIVIM_NODE"] = fixture.Node.Grpc.OriginalString, ["XDG_CONFIG_HOME"] = Path.Combine(Folder, "config") },
        };
        using var shell = Process.Start(start)!;
        using var limit = new CancellationTokenSource(Patience);
        try
        {
            var (output, error) = (shell.StandardOutput.ReadToEndAsync(limit.Token), shell.StandardError.ReadToEndAsync(limit.Token));
            return (await output, await error);
        }
        finally
        {
            shell.Kill(entireProcessTree: true);
        }
    }
}
