using System.Collections;
using System.CommandLine;
using System.CommandLine.Invocation;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Extending;
using Vivim.Gateway.Health;
using Vivim.Gateway.Init;
using Vivim.Gateway.Logging;
using Vivim.Protocol;
using Vivim.Protocol.Input;

namespace Vivim.Gateway;

/// <summary>The commands and options of the node's program, which <c>vivim node</c> and <c>vivim config</c> run.</summary>
internal sealed class NodeCommandLine
{
    private readonly Option<string?> config =
        CreateOption("--config", "FILE", "HOCON file with settings that differ from hocon/vivim.conf");

    /// <summary>The options that override a setting, by the setting's key.</summary>
    private readonly OrderedDictionary<string, Option<string?>> overrides = new()
    {
        ["data"] = CreateOption("--data", "FOLDER", "Folder of everything the node keeps"),
        ["http.port"] = CreateOption("--http-port", "N", "Port for HTTP/1.1; 0 takes a free one"),
        ["grpc.port"] = CreateOption("--grpc-port", "N", "Port for gRPC; 0 takes a free one"),
        ["genesis.validators"] = CreateOption(
            "--validators", "N", "Validators of the chain that a first start makes, all run by this node or cluster"),
        ["genesis.engine"] = CreateOption(
            "--engine", "bft|work", "How the chain that a first start makes agrees: bft (validators vote) or work (nodes mine)"),
        ["network"] = CreateOption("--network", "FOLDER", "Folder of the genesis and the keys that the nodes of a cluster share"),
        ["workers.backup.directory"] = CreateOption(
            "--backups", "FOLDER", "Folder of the backups and their log, preferably on another disk; by default beside the data folder"),
        [ExtensionFolder.Key] = CreateOption("--extensions", "FOLDER", "Folder with one subfolder for each extension"),
    };

    /// <summary>Known once the settings have named the folder of the extensions.</summary>
    private List<Wing> wings = [];

    public NodeCommandLine()
    {
        Root = new RootCommand(
            "Runs a VIVIM node. With no options: a whole network of one node, in ./data. "
            + "It ends with 1 if the node fails, and with 2 if a setting is invalid.")
        {
            config, BuildInit(), BuildHealthCheck(), BuildConfig(),
        };
        foreach (var option in overrides.Values) Root.Options.Add(option);
        Root.SetAction((arguments, _) => RunWithSettings(arguments, settings => GatewayHost.Run(settings, wings)));
    }

    public RootCommand Root { get; }

    /// <summary>Runs one command line, and returns its exit code.</summary>
    public async Task<int> Run(string[] arguments)
    {
        var parsed = Root.Parse(arguments, new ParserConfiguration { ResponseFileTokenReplacer = null });
        if (parsed.Action is ParseErrorAction)
        {
            await NodeConsole.Fail($"{parsed.Errors[0].Message} See --help.");
            return 2;
        }

        // The parser's own answer would lack the commit.
        if (parsed.Action == Root.Options.OfType<VersionOption>().Single().Action)
        {
            NodeConsole.Write(ProgramVersion.Full);
            return 0;
        }

        // The host hears SIGTERM and SIGINT itself, and may need longer for an orderly stop than the parser would give it.
        return await parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });
    }

    private static Option<string?> CreateOption(string name, string value, string description) =>
        new(name) { HelpName = value, Description = description, Recursive = true };

    private Command BuildInit()
    {
        var options = new InitOptions();
        var init = new Command(
            "init",
            "Prepares what the nodes of a cluster share: genesis, keys, the database, certificates. "
            + "A second run adds only certificates that are missing or near their end.");
        options.AddTo(init);
        init.SetAction((arguments, cancellation) => RunWithSettings(arguments, async settings =>
        {
            if (arguments.GetValue(options.RecoverValidator))
            {
                var absent = arguments.GetValue(options.WithoutValidator) ?? [];
                return await RecoverCommand.Run(settings, wings, arguments.GetValue(options.AcceptRisk), absent);
            }

            NodeConsole.Write(
                arguments.GetValue(options.AddValidator) ? await NetworkInit.AddValidator(settings)
                : arguments.GetValue(options.RetireValidator) is { } retired ? await NetworkInit.RetireValidator(settings, retired)
                : arguments.GetValue(options.KeysOnly) ? await NetworkInit.PrepareKeys(settings)
                : await NetworkInit.Run(settings, settings.Parts, TimeProvider.System, cancellation));
            return 0;
        }));
        return init;
    }

    private Command BuildHealthCheck()
    {
        var command = new Command("healthcheck", "Ends with 0 when the node on this machine is ready, else with 1.");
        command.SetAction((arguments, _) => Explain(() => HealthCheckCommand.Run(ReadHttp(GatherSources(arguments)))));
        return command;
    }

    private Command BuildConfig()
    {
        var check = new Command(
            "check",
            "Ends with 0 if the settings and certificates are valid, and says what a start would do. "
            + "A node of a cluster also needs the genesis and the keys of its home-of. "
            + "It does not try the database, the ports or the backup directory, and compares no key with the signer rows.");
        check.SetAction((arguments, _) => Print(arguments, settings => ConfigCommand.Check(settings, TimeProvider.System)));
        var onlyGiven = new Option<bool>("--given") { Description = "Omit the defaults" };
        var show = new Command(
            "show", "Prints each setting's effective value and its source. It hides secrets, and a URL's user, path and query.")
        {
            onlyGiven,
        };
        show.SetAction((arguments, _) =>
            Print(arguments, settings => ConfigCommand.Show(settings.Reader, arguments.GetValue(onlyGiven))));
        return new Command("config", "Checks or shows the settings that a node would get here, with the node's options.")
        {
            check, show,
        };
    }

    private Task<int> Print(ParseResult arguments, Func<NodeSettings, string> text) => RunWithSettings(arguments, settings =>
    {
        NodeConsole.Write(text(settings));
        return Task.FromResult(0);
    });

    private Task<int> RunWithSettings(ParseResult arguments, Func<NodeSettings, Task<int>> run) =>
        Explain(() => run(ReadSettings(GatherSources(arguments))));

    private static async Task<int> Explain(Func<Task<int>> run)
    {
        try
        {
            return await run();
        }
        catch (SettingsException e)
        {
            await NodeConsole.Fail(e.Message);
            return 2;
        }
        catch (StartException e)
        {
            await NodeConsole.Fail(e.Message);
            return 1;
        }
    }

    /// <summary>It loads no extension, because the folder may hold the next version by now, while the node is still well.</summary>
    private static HostPort ReadHttp(SettingSources sources)
    {
        string[] keys = ["http.host", "http.port", "insecure-bind"];
        var given = keys.Where(key => sources.Peek(key).Length > 0).ToDictionary(key => key, sources.Peek);
        var parts = Wing.ListAll().ConvertAll(wing => wing.Part);
        return NodeSettings.Read(parts, file: null, new Dictionary<string, string>(), given).Http;
    }

    private NodeSettings ReadSettings(SettingSources sources)
    {
        wings = Wing.ListAll(ExtensionFolder.Load(sources.Peek(ExtensionFolder.Key)));
        return NodeSettings.Read(wings.ConvertAll(wing => wing.Part), sources.File, sources.Environment, sources.Options);
    }

    private SettingSources GatherSources(ParseResult arguments)
    {
        var given = new Dictionary<string, string>();
        foreach (var (key, option) in overrides)
        {
            if (arguments.GetValue(option) is { } value) given[key] = value;
        }

        var environment = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .ToDictionary(variable => $"{variable.Key}", variable => $"{variable.Value}", StringComparer.Ordinal);
        var file = arguments.GetValue(config);
        if (file is not null && !File.Exists(file)) file = HomePath.Expand(file, environment.GetValueOrDefault("HOME"));
        return new SettingSources(file, environment, given);
    }

    private sealed record SettingSources(string? File, Dictionary<string, string> Environment, Dictionary<string, string> Options)
    {
        public string Peek(string key) => SettingsReader.Peek(key, File, Environment, Options);
    }
}
