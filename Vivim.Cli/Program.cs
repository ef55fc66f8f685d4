using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;

Console.SetOut(new StandardWriter(Console.Out, isError: false));
Console.SetError(new StandardWriter(Console.Error, isError: true));
var vivim =
    new VivimCommand(KeyStore.OfUser(), Console.Out, Console.Error, OutputReader.Watch()) { Input = UserInput.Standard };
return await vivim.RunAsync(args);
