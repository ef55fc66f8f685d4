using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Actors.Dispatch;
using Vivim.Actors.Settings;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Forms.V1;
using Vivim.Extensions;
using Vivim.Faults.Processes;
using Vivim.Protocol.Errors;

namespace Vivim.Tests.Agents.Ai.Tools;

[SystemTest(SystemPart.Ai)]
public sealed class ToolboxTests : IDisposable
{
    private static readonly JsonElement City =
        JsonElement.Parse("""{"properties":{"city":{"type":"string"}},"unevaluatedProperties":false}""");

    private readonly BlockingThreads starter = new("tools", 1);

    public void Dispose() => starter.Dispose();

    [Fact]
    public async Task A_tool_runs_only_if_granted_and_with_arguments_that_fit()
    {
        var runs = 0;
        var tool = new Tool("t", "", City, (arguments, _, _) => Task.FromResult($"{++runs}"));

        Assert.StartsWith("TOOL_FORBIDDEN", await RunAsync(tool, "{}", granted: "other"), StringComparison.Ordinal);
        string[] wrong = ["""{"city":[1]}""", """{"town":""}""", "{", """{"city":"a","city":"b"}""", new string('[', 9_000),
            $"\"{new string('a', 70_000)}\""];
        foreach (var arguments in wrong) Assert.StartsWith("INVALID_ARGUMENT", await RunAsync(tool, arguments), StringComparison.Ordinal);
        Assert.Equal("1", await RunAsync(tool, """{"city":"Oslo"}"""));
        var strict = tool with { Result = JsonElement.Parse("""{"type":"string"}""") };
        Assert.StartsWith("TOOL_FAILED: the result must fit", await RunAsync(strict), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_tool_that_ignores_its_cancellation_is_abandoned()
    {
        var deaf =
            new Tool("t", "", City, (_, _, _) => new TaskCompletionSource<string>().Task) { Timeout = TimeSpan.FromMilliseconds(10) };
        Assert.EndsWith("was abandoned", await RunAsync(deaf), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_program_has_no_environment_network_or_files_and_is_held_to_its_limits()
    {
        Need.Sandbox();
        Assert.Equal("""{"arguments":{"city":"Oslo"},"idempotencyKey":"key"}""", await RunAsync(Shell("cat"), """{"city":"Oslo"}"""));
        Assert.Equal("0", await RunAsync(Shell("wc -c < /proc/$$/environ")));
        Assert.Equal("0", await RunAsync(Shell("grep : /proc/net/dev | grep -vE 'lo:|tunl|sit|gre|vti|tnl|erspan' | wc -l")));
        string[] forbidden = [$"ls {Repository.Root}", "touch /x || touch /dev/x", "for i in $(seq 20); do sleep 9 & done",
            "head -c 600M /dev/zero | tail", "yes"];
        foreach (var script in forbidden)
            Assert.StartsWith("TOOL_FAILED: the program has", await RunAsync(Shell($"set -e; {script}; echo 1")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_hanging_program_is_killed_with_its_children()
    {
        Need.Sandbox();
        var hanging = Shell("trap '' TERM; setsid sleep 98765 & sleep 98765") with { Timeout = TimeSpan.FromSeconds(1) };
        Assert.Contains("TOOL_FAILED: the tool", await RunAsync(hanging), StringComparison.Ordinal);
        await Eventually.Async(async () =>
            !(await SystemProgram.RunAsync(["sh", "-c", "cat /proc/[0-9]*/cmdline; true"])).Contains("98765", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_sandbox_that_cannot_start_is_refused_with_its_reason()
    {
        Need.Sandbox();
        await ProgramTool.RequireSandbox("/usr/share", starter, CancellationToken.None);

        var refusal = await Assert.ThrowsAsync<SettingsException>(
            () => ProgramTool.RequireSandbox("/usr/no-such-folder", starter, CancellationToken.None));

        Assert.Matches("vivim.ai.tools.*bwrap: .*no-such-folder", refusal.Message);
    }

    private static async Task<string> RunAsync(Tool tool, string arguments = "{}", string granted = "t")
    {
        var job = new ToolJob { Request = new() { Tool = "t", Arguments = arguments }, Granted = { granted } };
        try
        {
            return await new Toolbox([tool], TimeProvider.System, NullLogger.Instance).Run(job, "key", CancellationToken.None);
        }
        catch (CallRefusedException refusal)
        {
            return $"{refusal.Reason.Name}: {refusal.Message}";
        }
    }

    private Tool Shell(string script) =>
        new ProgramTool("", ["/bin/sh", "-c", script], City) { TimeoutMs = 60_000, MaxMemoryBytes = 64 << 20 }.ToTool(
            "t", "/usr/share", starter);
}
