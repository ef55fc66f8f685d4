using System.Diagnostics;
using System.Text.Json;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Client;

namespace Vivim.Cli.Demo;

/// <summary>One step of the demonstration, as it went.</summary>
public sealed record DemoStep(string Title, string Command, double Seconds, bool Passed, string Detail);

/// <summary>A demonstration: command lines that run in order, with keys and files in a temporary folder.</summary>
/// <param name="show">Called after each step.</param>
internal abstract class DemoScript(OpenCommandLine open, Action<DemoStep> show) : IDisposable
{
    protected string Folder { get; } = Directory.CreateTempSubdirectory("vivim-demo-").FullName;

    protected sealed record Outcome(int ExitCode, string Output, string Error)
    {
        public JsonElement Json => JsonElement.Parse(Output);

        /// <summary>The sentence of a failure.</summary>
        public string Message => JsonElement.Parse(Error).GetProperty("error").GetProperty("message").GetString()!;
    }

    /// <summary>Runs the steps in order, up to the first that fails.</summary>
    /// <returns>True when all passed.</returns>
    public abstract Task<bool> RunAsync(CancellationToken cancellationToken);

    public virtual void Dispose() => Directory.Delete(Folder, recursive: true);

    protected static Outcome Succeeded(Outcome outcome) =>
        outcome.ExitCode == ExitCodes.Success
            ? outcome
            : throw new CommandFailedException("COMMAND_FAILED", $"exit code {outcome.ExitCode}: {outcome.Message}");

    /// <summary>Runs a command line of this program against a node, as a shell would.</summary>
    protected async Task<Outcome> CommandAsync(Uri node, string[] command, CancellationToken cancellationToken)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var vivim = open(new KeyStore(Path.Combine(Folder, "cli-keys")), output, error);
        var exitCode = await vivim([.. command, "--json", "--node", node.OriginalString], cancellationToken);
        return new Outcome(exitCode, output.ToString(), error.ToString());
    }

    protected async Task<bool> StepAsync(string title, string command, Func<Task<string>> action)
    {
        var clock = Stopwatch.StartNew();
        var (passed, detail) = await TryAsync(action);
        show(new DemoStep(title, command, Math.Round(clock.Elapsed.TotalSeconds, 2), passed, detail));
        return passed;
    }

    private static async Task<(bool Passed, string Detail)> TryAsync(Func<Task<string>> action)
    {
        try
        {
            return (true, await action());
        }
        catch (CommandFailedException e)
        {
            return (false, e.Message);
        }
        catch (VivimException e)
        {
            return (false, $"{e.Reason}: {e.Message}");
        }
    }
}
