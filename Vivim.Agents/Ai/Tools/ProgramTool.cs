using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Json.Schema;
using Vivim.Actors.Dispatch;
using Vivim.Actors.Settings;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Tools;

/// <summary>
/// A tool that is a program, as its file NAME.json describes it (docs/guides/ai.md#tools). It runs in a bubblewrap sandbox.
/// There it sees only /usr and the tools' folder, and both read-only. When the sandbox is killed, all its processes die.
/// </summary>
internal sealed record ProgramTool(string Description, string[] Command, JsonElement Arguments)
{
    private const int MaxFileBytes = 64 << 10;

    private static readonly JsonSerializerOptions Strict = new(JsonSerializerDefaults.Web)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,
        Converters = { new JsonStringEnumConverter(allowIntegerValues: false) },
    };

    public JsonElement Result { get; init; } = JsonElement.Parse("true");

    public int TimeoutMs { get; init; } = 10_000;

    /// <summary>Bounds the address space of each process.</summary>
    public long MaxMemoryBytes { get; init; } = 512 << 20;

    public int MaxProcesses { get; init; } = 8;

    public bool Network { get; init; }

    public bool Idempotent { get; init; }

    public ToolEffect Effect { get; init; } = ToolEffect.Irreversible;

    /// <summary>The tool that undoes or compensates this one, given the same arguments.</summary>
    public string Undo { get; init; } = "";

    /// <summary>Reads the tools of a folder, by name.</summary>
    /// <param name="folder">Empty for none.</param>
    /// <exception cref="SettingsException">The folder or a file cannot be used.</exception>
    public static Dictionary<string, ProgramTool> Read(string folder)
    {
        var place = folder;
        try
        {
            if (folder.Length == 0) return [];
            var tools = FolderEntries.List(folder, "*.json").ToDictionary(file => NameOf(place = file), Parse);
            foreach (var (name, tool) in tools)
            {
                place = Path.Combine(folder, $"{name}.json");
                if (tool.Undo.Length > 0 && !tools.ContainsKey(tool.Undo))
                    throw new InvalidDataException("its undo must name a tool of the same folder");
            }

            return tools;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException
            or JsonException or JsonSchemaException or InvalidDataException)
        {
            throw new SettingsException($"{place} (vivim.ai.tools) describes no tool: {e.Message}");
        }
    }

    /// <summary>Runs an empty program, so that a node without a working sandbox says so before a tool is needed.</summary>
    /// <exception cref="SettingsException">No program can run here.</exception>
    public static async Task RequireSandbox(string folder, BlockingThreads starter, CancellationToken cancellation)
    {
        var probe = new ProgramTool("", ["/usr/bin/true"], JsonElement.Parse("{}"));
        try
        {
            await Run(probe.Sandbox(folder), probe.Arguments, key: "", starter, cancellation);
        }
        catch (CallRefusedException e)
        {
            throw new SettingsException(
                $"the programs in {folder} (vivim.ai.tools) cannot run: {e.Message}. The sandbox needs bubblewrap 0.8 and "
                + "user namespaces, and the Docker image has neither. To start without programs, clear the setting");
        }
    }

    /// <param name="starter">
    /// Starts the sandboxes. Each dies with the thread that has started it, so that none outlives a killed node.
    /// </param>
    public Tool ToTool(string name, string folder, BlockingThreads starter) =>
        new(name, Description, Arguments, (arguments, key, cancellation) => Run(Sandbox(folder), arguments, key, starter, cancellation))
        {
            Result = Result,
            Timeout = TimeSpan.FromMilliseconds(TimeoutMs),
            IsIdempotent = Idempotent,
            Effect = Effect,
            Opposite = Undo,
            Undo = (arguments, _) => Undo.Length == 0 ? null : new ToolCall { Tool = Undo, Arguments = arguments.GetRawText() },
        };

    private static string NameOf(string file) => Path.GetFileNameWithoutExtension(file) is { Length: > 0 and <= Tool.MaxNameLength } name
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_') && name is not ("chain_status" or "current_time")
            ? name
            : throw new InvalidDataException($"a name has 1 to {Tool.MaxNameLength} letters, digits or '_', and is no built-in tool's");

    private static ProgramTool Parse(string file)
    {
        var tool = JsonSerializer.Deserialize<ProgramTool>(RegularFile.ReadText(file, MaxFileBytes), Strict);
        if (tool is not { Command.Length: > 0, TimeoutMs: > 0 and <= 300_000, MaxMemoryBytes: > 0, MaxProcesses: > 0 and <= 1_000 })
            throw new InvalidDataException("it needs a command, a timeoutMs up to 300000, and maxProcesses up to 1000");
        if (tool is not ({ Effect: ToolEffect.None or ToolEffect.Compensable or ToolEffect.Irreversible }
            or { Effect: ToolEffect.Reversible, Undo.Length: > 0 }))
        {
            throw new InvalidDataException("its effect is none, compensable, irreversible, or reversible with an undo");
        }

        _ = (ToolJson.Compile(tool.Arguments), ToolJson.Compile(tool.Result));
        return tool;
    }

    private static async Task<string> Run(
        ProcessStartInfo sandbox, JsonElement arguments, string key, BlockingThreads starter, CancellationToken cancellation)
    {
        using var process = await starter.Run(() => Start(sandbox), cancellation);
        using var killer = cancellation.Register(process.Kill);
        var (output, errors) = (ReadBounded(process.StandardOutput, process), ReadBounded(process.StandardError, process));
        try
        {
            await process.StandardInput.WriteLineAsync(
                JsonSerializer.Serialize(new { arguments, idempotencyKey = key }).AsMemory(), cancellation);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // A program need not read its input.
        }

        await Task.WhenAll(output, errors, process.WaitForExitAsync(CancellationToken.None));
        cancellation.ThrowIfCancellationRequested();
        return process.ExitCode == 0
            ? await output
            : throw ErrorReason.ToolFailed.Because(
                $"the program has ended with {process.ExitCode}: {PrintableText.Of((await errors).Trim(), 300)}".TrimEnd(':', ' '));
    }

    private static Process Start(ProcessStartInfo sandbox)
    {
        try
        {
            return Process.Start(sandbox)!;
        }
        catch (Win32Exception)
        {
            throw ErrorReason.ToolFailed.Because("the node runs a program only in a sandbox: install bubblewrap");
        }
    }

    private static async Task<string> ReadBounded(StreamReader from, Process process)
    {
        var bytes = new byte[Tool.DefaultMaxJsonBytes + 1];
        var length = await from.BaseStream.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false);
        if (length < bytes.Length) return Encoding.UTF8.GetString(bytes, 0, length);
        process.Kill();
        throw ErrorReason.ToolFailed.Because($"the program has written more than {Tool.DefaultMaxJsonBytes} bytes, and was killed");
    }

    private ProcessStartInfo Sandbox(string folder)
    {
        string[] shared = ["/bin", "/lib", "/lib64", "/etc/alternatives",
            .. Network ? (string[])["/etc/resolv.conf", "/etc/hosts", "/etc/ssl/certs"] : []];
        // The sandbox's own first process counts against the limit.
        string[] command =
        [
            "--unshare-all", .. Network ? (string[])["--share-net"] : [], "--die-with-parent", "--new-session", "--clearenv",
            "--unshare-user", "--disable-userns", "--ro-bind", "/usr", "/usr",
            .. shared.SelectMany(path => (string[])["--ro-bind-try", path, path]),
            "--ro-bind", Path.GetFullPath(folder), "/tools", "--chdir", "/tools", "--proc", "/proc", "--dev", "/dev",
            "--remount-ro", "/dev", "--remount-ro", "/",
            "/usr/bin/prlimit", $"--as={MaxMemoryBytes}", $"--nproc={MaxProcesses + 1}", "--core=0", "--fsize=1048576", "--nofile=64",
            "/usr/bin/env", "-i", .. Command,
        ];
        var sandbox = new ProcessStartInfo("bwrap", command)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
            // Root is exempt from the limit on processes.
            UserName = Environment.IsPrivilegedProcess ? "nobody" : "",
        };
        sandbox.Environment.Clear();
        return sandbox;
    }
}
