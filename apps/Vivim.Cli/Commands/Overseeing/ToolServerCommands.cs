using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Client;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Overseeing;

/// <summary><c>vivim ai servers</c>: the MCP servers whose tools agents and assistants may use, for operators.</summary>
internal static class ToolServerCommands
{
    private static readonly Argument<string> Server = new("SERVER") { Description = "The server's name, such as weather" };
    private static readonly Argument<string> Tool = new("TOOL") { Description = "The tool, by the node's or the server's name for it" };

    public static Command Build(CommandRunner vivim) => new("servers", "MCP servers whose tools agents and assistants may use")
    {
        Add(vivim), List(vivim), Show(vivim), Approve(vivim), Withdraw(vivim), Remove(vivim),
    };

    private static Command Use(CommandRunner vivim, Command command, Func<AiClient, CommandContext, CancellationToken, Task> body) =>
        vivim.Operate(command, (client, key) => client.Ai(key), body);

    private static Command Add(CommandRunner vivim)
    {
        var address = new Argument<string>("URL") { Description = "Its endpoint for streamable HTTP, such as https://host/mcp" };
        var header = new Option<string?>("--header")
        {
            Description = "The header whose value is the secret; by default the secret is a bearer token",
            HelpName = "NAME",
        };
        var isPrivate = new Option<bool>("--allow-private-address") { Description = "Allow loopback, a private network, and plain HTTP" };
        var timeout = AiAmounts.Duration("--timeout", "How long a call may take, by default 60s");
        var command = new Command("add", "Add a server, or replace its secret and its settings")
        {
            Server, address, SecretOptions.FromEnvironment, SecretOptions.FromFile, header, isPrivate, timeout,
        };
        return Use(vivim, command, async (ai, context, token) =>
        {
            var given = context.Arguments;
            var request = new V1.AddToolServerRequest
            {
                Name = given.GetRequiredValue(Server),
                Address = given.GetRequiredValue(address),
                AllowsPrivateAddress = given.GetValue(isPrivate),
                Secret = SecretOptions.Read(given),
                Header = given.GetValue(header) ?? "",
                TimeoutMs = uint.CreateSaturating(given.GetValue(timeout)?.TotalMilliseconds ?? 0),
            };
            var server = await ai.AddToolServerAsync(request, token);
            context.ShowAnswer(server, page => ShowServer(page, server));
        });
    }

    private static Command List(CommandRunner vivim) =>
        Use(vivim, new("list", "List the servers, as this node has last seen them"), async (ai, context, token) =>
        {
            var answer = await ai.ListToolServersAsync(new(), token);
            context.ShowAnswer(answer, page => page.Table(
                ["server", "address", "tools", "problem"],
                answer.Servers.Select(server => (object?[])[server.Name, server.Address, Summarize(server), server.Problem])));
        });

    private static Command Show(CommandRunner vivim)
    {
        var tool = new Argument<string?>(Tool.Name) { Description = Tool.Description, Arity = ArgumentArity.ZeroOrOne };
        var command = new Command("show", "Ask a server for its tools, or show one tool's description and schemas") { Server, tool };
        return Use(vivim, command, async (ai, context, token) =>
        {
            var server = await ai.GetToolServerAsync(new() { Name = context.Arguments.GetRequiredValue(Server) }, token);
            if (context.Arguments.GetValue(tool) is not { } name)
            {
                context.ShowAnswer(server, page => ShowServer(page, server));
                return;
            }

            var found = Require(server, name);
            context.ShowAnswer(found, page => ShowTool(page, server, found));
        });
    }

    private static Command Approve(CommandRunner vivim)
    {
        var effects = ((V1.ToolEffect[])[V1.ToolEffect.None, V1.ToolEffect.Compensable, V1.ToolEffect.Irreversible])
            .ToDictionary(one => one.ToWord());
        var effect = new Option<string?>("--effect") { Description = "What a call can do; by default irreversible" }
            .AcceptOnlyFromAmong([.. effects.Keys]);
        var hash = new Option<string?>("--hash") { Description = "Approve only the version with this hash, as 'show' prints it" };
        var assistants = new Option<bool>("--for-assistants") { Description = "Grant it to all people's assistants; needs --effect none" };
        var command = new Command("approve", "Approve a tool as its server shows it now") { Server, Tool, effect, hash, assistants };
        return Use(vivim, command, async (ai, context, token) =>
        {
            var given = context.Arguments;
            var server = await ai.GetToolServerAsync(new() { Name = given.GetRequiredValue(Server) }, token);
            var shown = Require(server, given.GetRequiredValue(Tool));
            var request = new V1.ApproveServerToolRequest
            {
                Server = server.Name,
                Tool = shown.Name,
                Hash = given.GetValue(hash) ?? shown.Hash,
                Effect = effects.GetValueOrDefault(given.GetValue(effect) ?? ""),
                IsForAssistants = given.GetValue(assistants),
            };
            var approved = await ai.ApproveServerToolAsync(request, token);
            context.ShowAnswer(approved, page => ShowTool(page, server, approved));
        });
    }

    private static Command Withdraw(CommandRunner vivim) =>
        Use(vivim, new("withdraw", "Take a tool's approval back") { Server, Tool }, async (ai, context, token) =>
        {
            var name = context.Arguments.GetRequiredValue(Server);
            var tool = context.Arguments.GetRequiredValue(Tool);

            // The list asks no server, so this works at once while the server hangs.
            var server = (await ai.ListToolServersAsync(new(), token)).Servers.FirstOrDefault(one => one.Name == name);
            var request = new V1.WithdrawServerToolRequest { Server = name, Tool = Find(server, tool)?.Name ?? tool };
            var answer = await ai.WithdrawServerToolAsync(request, token);
            context.ShowAnswer(answer, page => page.Line($"{request.Tool} is no longer approved."));
        });

    private static Command Remove(CommandRunner vivim) =>
        Use(vivim, new("remove", "Delete a server with its secret and its approvals") { Server }, async (ai, context, token) =>
        {
            var name = context.Arguments.GetRequiredValue(Server);
            var answer = await ai.RemoveToolServerAsync(new() { Name = name }, token);
            context.ShowAnswer(answer, page => page.Line($"The server {name} is removed."));
        });

    private static V1.ServerTool? Find(V1.ToolServer? server, string name) =>
        server?.Tools.FirstOrDefault(tool => tool.Name == name) ?? server?.Tools.FirstOrDefault(tool => tool.OwnName == name);

    private static V1.ServerTool Require(V1.ToolServer server, string name) => Find(server, name) ?? throw new CommandFailedException(
        "TOOL_FORBIDDEN",
        server.Problem.Length > 0 ? server.Problem : $"{server.Name} has no tool {name}; see: vivim ai servers show {server.Name}");

    private static List<string> Summarize(V1.ToolServer server) =>
    [
        .. server.Tools.Where(tool => tool.Approval is not null).Select(tool => $"{tool.Name}: {tool.State.ToWord()}"),
        $"{server.Tools.Count(tool => tool.Approval is null)} unapproved",
    ];

    private static void ShowServer(Page page, V1.ToolServer server)
    {
        page.Fields(
        [
            ("server", server.Name),
            ("address", server.Address),
            ("secret", !server.HasSecret ? null : server.Header.Length > 0 ? $"in the header {server.Header}" : "a bearer token"),
            ("timeout", $"{server.TimeoutMs / 1_000.0} s"),
            ("problem", server.Problem.NullIfEmpty()),
        ]);
        page.Table(
            ["tool", "state", "effect"],
            server.Tools.Select(tool => (object?[])[tool.Name, tool.State.ToWord(), tool.Approval?.Effect.ToWord() ?? ""]));
        page.Line($"To read a tool before you approve it: vivim ai servers show {server.Name} TOOL");
    }

    private static void ShowTool(Page page, V1.ToolServer server, V1.ServerTool tool)
    {
        page.Fields(
        [
            ("tool", tool.Name),
            ("state", tool.State.ToWord()),
            ("effect", tool.Approval?.Effect.ToWord()),
            ("granted", tool.Approval is { IsForAssistants: true } ? "to all people's assistants" : null),
            ("approved", tool.Approval is { } approval ? $"{UtcTime.Of(approval.AtMs)} by {approval.By}" : null),
            ("problem", server.Problem.NullIfEmpty()),
        ]);
        (string Title, string Text)[] parts =
            [("Description", tool.Description), ("Arguments", tool.ArgumentsSchema), ("Result", tool.ResultSchema)];
        foreach (var (title, text) in parts.Where(part => part.Text.Length > 0))
        {
            page.Line($"{title}:");
            page.QuoteExactly(text);
        }

        if (tool.State == V1.ServerToolState.Approved)
        {
            page.Line($"To grant it, add {tool.Name} to an agent's tools: vivim agents define NAME --tools …");
        }
        else if (tool.State != V1.ServerToolState.Gone)
        {
            page.Line($"To approve it: vivim ai servers approve {server.Name} {tool.Name} --hash {tool.Hash}");
        }
    }
}
