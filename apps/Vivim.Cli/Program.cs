using Vivim.Cli;
using Vivim.Cli.Commands;
using Vivim.Cli.Keys;
using Vivim.Cli.Mcp;
using Vivim.Cli.Output;
using Vivim.Protocol.Input;

Console.SetOut(new StandardWriter(Console.Out, isError: false));
Console.SetError(new StandardWriter(Console.Error, isError: true));
try
{
    // The parser reads some of these for its defaults, where it could not report a bad one.
    string[] variables =
    [
        "VIVIM_NODE", "VIVIM_KEY", "VIVIM_OPERATOR_KEY", "VIVIM_DATA", ClientConfiguration.TokenVariable, "XDG_CONFIG_HOME", "TMPDIR",
    ];
    foreach (var name in variables) EnvironmentText.Read(name);
}
catch (FormatException e)
{
    new Terminal(json: args.Contains("--json"), Console.Out, Console.Error).Fail("USAGE", e.Message);
    return ExitCodes.Usage;
}

var vivim =
    new VivimCommand(KeyStore.OfUser(), Console.Out, Console.Error, OutputReader.Watch()) { Input = UserInput.Standard };
return await vivim.RunAsync(args);
