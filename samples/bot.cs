#:project ../libraries/Vivim.Devices
// Answers every encrypted message once, also over kill -9. Needs a node: ./vivim node
using Vivim.Devices;
using Vivim.Protocol;

if (args.Length is not (1 or 2))
{
    Console.Error.WriteLine("usage: dotnet run bot.cs FOLDER [DID to greet]");
    return 2;
}

var node = new Uri(Environment.GetEnvironmentVariable("VIVIM_NODE") ?? "http://127.0.0.1:8081");
using var account = await Account.OpenAsync(new() { Node = node, Folder = args[0], Name = "Echo", JoinsCircles = true });
Console.WriteLine(account.Did);
if (args is [_, var person]) await account.Messages.SendAsync(person, "ping");

await foreach (var message in account.Messages.InboxAsync())
{
    Console.WriteLine($"{message.Sender}: {PrintableText.Of(message.Text)}");
    // Two bots would otherwise answer each other for ever.
    if (message.Text.StartsWith("You said", StringComparison.Ordinal)) continue;
    await account.Messages.ReplyAsync(message, $"You said: {message.Text}");
}

return 0;
