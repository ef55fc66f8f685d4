using System.Collections;
using System.CommandLine;
using System.CommandLine.Invocation;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Gateway;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Health;
using Vivim.Gateway.Init;
using Vivim.Gateway.Logging;
using Vivim.Gateway.Node;
using Vivim.Protocol;
using Vivim.Protocol.Input;

var parts = Wing.All.Select(wing => wing.Part).ToList();
var data = new Option<string?>("--data") { Description = "folder of everything the node keeps", Recursive = true };
var config = new Option<string?>("--config")
{
    Description = "HOCON file with settings that differ from hocon/vivim.conf",
    Recursive = true,
};
var httpPort = new Option<string?>("--http-port") { Description = "port for HTTP/1.1; 0 takes a free one", Recursive = true };
var grpcPort = new Option<string?>("--grpc-port") { Description = "port for gRPC; 0 takes a free one", Recursive = true };
var validators = new Option<string?>("--validators")
{
    Description = "validators of the chain that a first start makes, all run by this node or cluster",
    Recursive = true,
};
var engine = new Option<string?>("--engine")
{
    Description = "how the chain that a first start makes agrees: bft (validators vote) or work (nodes mine)",
    Recursive = true,
};
var network = new Option<string?>("--network")
{
    Description = "folder of the genesis and the keys that the nodes of a cluster share",
    Recursive = true,
};

var backups = new Option<string?>("--backups")
{
    Description = "folder of the backups and their log, preferably on another disk; by default beside the data folder",
    Recursive = true,
};
var command = new RootCommand("Runs a VIVIM node. With no options: a whole network of one node, in ./data.")
{
    data, config, httpPort, grpcPort, validators, engine, network, backups,
};
command.SetAction((arguments, _) => Run(arguments, GatewayHost.Run));

var addValidator = new Option<bool>("--add-validator") { Description = "make the key of one more validator, with its signer row" };
var retireValidator = new Option<string?>("--retire-validator")
{
    Description = "stop running the validator with this did:key, so that its key may be deleted or stay lost",
};
var keysOnly = new Option<bool>("--keys-only")
{
    Description = "make keys and signer rows but no genesis, to found a network with other operators (vivim genesis)",
};
var recoverValidator = new Option<bool>("--recover-validator")
{
    Description = "catch up, ask the other validators, and replace lost signer rows; the node or cluster must be stopped",
};
var acceptRisk = new Option<bool>("--accept-risk")
{
    Description = "recover although blocks may be lost or the chain may fork; a run without it lists the risks",
};
var withoutValidator = new Option<string[]>("--without-validator")
{
    Description = "recover without an answer from the validator with this did:key, whose data is lost too",
};
var init = new Command(
    "init",
    "Prepares what the nodes of a cluster share: genesis, keys, the database, certificates. "
    + "A second run adds only certificates that are missing or near their end.")
{
    addValidator, retireValidator, keysOnly, recoverValidator, acceptRisk, withoutValidator,
};
init.Validators.Add(given =>
{
    if (CountGiven(addValidator, retireValidator, keysOnly, recoverValidator) > 1)
        given.AddError("Give only one of --add-validator, --retire-validator, --recover-validator and --keys-only.");
    if (CountGiven(acceptRisk, withoutValidator) > 0 && CountGiven(recoverValidator) == 0)
        given.AddError("--accept-risk and --without-validator belong to --recover-validator.");

    int CountGiven(params Option[] options) => options.Count(option => given.GetResult(option) is { Implicit: false });
});
init.SetAction((arguments, cancellation) => Run(arguments, async settings =>
{
    if (arguments.GetValue(recoverValidator))
    {
        return await RecoverCommand.Run(settings, arguments.GetValue(acceptRisk), arguments.GetValue(withoutValidator) ?? []);
    }

    NodeConsole.Write(
        arguments.GetValue(addValidator) ? await NetworkInit.AddValidator(settings)
        : arguments.GetValue(retireValidator) is { } retired ? await NetworkInit.RetireValidator(settings, retired)
        : arguments.GetValue(keysOnly) ? await NetworkInit.PrepareKeys(settings)
        : await NetworkInit.Run(settings, parts, TimeProvider.System, cancellation));
    return 0;
}));
command.Subcommands.Add(init);

var healthCheck = new Command("healthcheck", "Ends with 0 when the node on this machine is ready, else with 1.");
healthCheck.SetAction((arguments, _) => Run(arguments, settings => HealthCheckCommand.Run(settings.Http)));
command.Subcommands.Add(healthCheck);

var check = new Command("check", "Ends with 0 if the settings and certificates are valid, and says what a start would do.");
check.SetAction((arguments, _) => Print(arguments, settings => ConfigCommand.Check(settings, TimeProvider.System)));
var onlyGiven = new Option<bool>("--given") { Description = "omit the defaults" };
var show = new Command("show", "Prints each setting's effective value and its source. Secrets are hidden.") { onlyGiven };
show.SetAction((arguments, _) => Print(arguments, settings => ConfigCommand.Show(settings.Reader, arguments.GetValue(onlyGiven))));
command.Subcommands.Add(new Command("config", "Checks or shows the settings that a node would get here.") { check, show });

// Whoever can open a node's file can lock it, and so stop the node.
FileMask.KeepToOwner();
CoreDumps.Forbid();
NativeHeap.LimitArenas();

var parsed = command.Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });
if (parsed.Action is ParseErrorAction)
{
    await NodeConsole.Fail($"{parsed.Errors[0].Message} See --help.");
    return 2;
}

// The parser's own answer would lack the commit.
if (parsed.Action == command.Options.OfType<VersionOption>().Single().Action)
{
    NodeConsole.Write(ProgramVersion.Full);
    return 0;
}

// The host hears SIGTERM and SIGINT itself, and may need longer for an orderly stop than the parser would give it.
return await parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });

Task<int> Print(ParseResult arguments, Func<NodeSettings, string> text) => Run(arguments, settings =>
{
    NodeConsole.Write(text(settings));
    return Task.FromResult(0);
});

async Task<int> Run(ParseResult arguments, Func<NodeSettings, Task<int>> run)
{
    var overrides = new Dictionary<string, string>();
    Override("data", data);
    Override("http.port", httpPort);
    Override("grpc.port", grpcPort);
    Override("genesis.validators", validators);
    Override("genesis.engine", engine);
    Override("network", network);
    Override("workers.backup.directory", backups);
    try
    {
        var reference = Path.Combine(AppContext.BaseDirectory, "hocon", "vivim.conf");
        var defaults = parts.Select(part => part.Declaration.Defaults).OfType<string>();
        var environment = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .ToDictionary(variable => $"{variable.Key}", variable => $"{variable.Value}", StringComparer.Ordinal);
        var file = arguments.GetValue(config);
        if (file is not null && !File.Exists(file)) file = HomePath.Expand(file, environment.GetValueOrDefault("HOME"));
        var reader = new SettingsReader(reference, file, environment, overrides, defaults);
        return await run(NodeSettings.From(reader, parts));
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

    void Override(string key, Option<string?> option)
    {
        if (arguments.GetValue(option) is { } value) overrides[key] = value;
    }
}
