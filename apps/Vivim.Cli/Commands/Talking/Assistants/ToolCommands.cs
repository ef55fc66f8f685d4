using System.CommandLine;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Devices.Circles;
using Vivim.Devices.Threads;
using Vivim.Protocol.Chats;
using Vivim.Protocol.Encoding;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Talking.Assistants;

/// <summary><c>vivim chat approve|decline|share-call</c>, for the tool calls of an assistant's thread.</summary>
internal static class ToolCommands
{
    private const int MaxResultLength = 500;

    private static readonly JsonSerializerOptions Readable = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static Command Approve(CommandRunner vivim)
    {
        var thread = AssistantThreads.ThreadArgument();
        var changes = new Option<string?>("--set")
        {
            Description = """Change arguments first, such as '{"content": "Hello!"}'. null removes one""",
            HelpName = "JSON",
        };
        var command = new Command("approve", "Let the assistant's pending tool call run") { thread, changes, Consent.Yes };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            var chat = context.Client.Chat(key);
            var (address, call) = await FindPendingAsync(chat, context.Arguments.GetValue(thread)!, cancellationToken);
            using var device = await DeviceFolder.OpenAsync(context, key, cancellationToken);
            context.Terminal.ShowWarnings(await device.SyncAsync(MailboxClaim.IfMissing, cancellationToken));
            var acts = new AssistantActs(context, await context.PersonAsync(key, cancellationToken), device);
            var changed = Parse(context.Arguments.GetValue(changes) ?? "{}", "--set is");
            var arguments = Merge(call.Arguments, changed);
            acts.Resolve(call.Name, arguments, changed["visibility"] is not null && changed["circle"] is null);
            var json = arguments.ToJsonString(Readable);
            await Consent.RequireAsync(context, call.Name, json, cancellationToken);

            var chainId = (await context.Client.GetGenesisAsync(cancellationToken)).ChainId;
            var request = new V1.ApproveChatToolRequest
            {
                Thread = address.Thread,
                Message = address.Message,
                Call = address.Index,
                Approval = ToolApprovals.Sign(address, json, key, chainId),
            };
            await chat.ApproveToolAsync(request, cancellationToken);
            if (call.Kind == V1.ChatToolKind.Act)
            {
                await RunAsync(
                    chat, address, () => acts.RunAsync(call.Name, arguments, cancellationToken), cancellationToken);
            }

            await chat.ShowAnswersAsync(context, address.Thread, after: address.Message - 1, cancellationToken);
            return ExitCodes.Success;
        });
    }

    public static Command Decline(CommandRunner vivim)
    {
        var thread = AssistantThreads.ThreadArgument();
        var command = new Command("decline", "Refuse the assistant's pending tool call") { thread };
        return vivim.Chat(command, async (chat, context, cancellationToken) =>
        {
            var (address, _) = await FindPendingAsync(chat, context.Arguments.GetValue(thread)!, cancellationToken);
            await CloseAsync(chat, address, V1.ChatToolState.Declined, "", cancellationToken);
            await chat.ShowAnswersAsync(context, address.Thread, after: address.Message - 1, cancellationToken);
        });
    }

    public static Command Share(CommandRunner vivim)
    {
        var with = new Argument<string>("WITH") { Description = "A person, or circle:NAME" };
        var thread = AssistantThreads.ThreadArgument();
        var number = new Option<uint?>("--message") { Description = "The answer that has the call", HelpName = "N" };
        var position = new Option<uint?>("--call") { Description = "Which of its calls, from 1", HelpName = "N" };
        var command = new Command("share-call", "Send the assistant's last tool call and its result to a conversation")
        {
            with, thread, number, position, Consent.Yes,
        };
        return vivim.Message(command, async (device, context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            var name = arguments.GetRequiredValue(with);
            var conversation = await device.FindConversationAsync(context, name, cancellationToken);
            using var key = context.OpenKey();
            var chat = context.Client.Chat(key);
            var id = await chat.FindThreadAsync(arguments.GetValue(thread)!, cancellationToken);
            var (answer, call) = await FindFinishedAsync(
                chat, id, arguments.GetValue(number), arguments.GetValue(position), cancellationToken);
            if (!arguments.GetValue(Consent.Yes))
            {
                context.Terminal.ShowForApproval(call.Approval?.Arguments ?? call.Arguments);
                context.Terminal.ShowForApproval(call.Result);
            }

            var question = $"Send this call of {call.Name} and its result to {name}?";
            await Consent.RequireAsync(context, question, cancellationToken);
            var sent = await new VivimThread(device, conversation)
                .ShareToolCallAsync(call, answer.Charge?.Model, cancellationToken);
            context.Terminal.ShowSent(sent, "message");
        });
    }

    /// <summary>Finds the last call with a result, among those that a message's number and a position allow.</summary>
    private static async Task<(V1.ChatThreadMessage Answer, V1.ChatToolCall Call)> FindFinishedAsync(
        ChatClient chat, string thread, ulong? number, uint? position, CancellationToken cancellationToken)
    {
        var read = await chat.ReadThreadAsync(thread, (number + 1) ?? 0, cancellationToken);
        foreach (var answer in read.Messages.Reverse().Where(one => number is null || one.Number == number))
        {
            var calls = answer.ToolCalls.Where((_, index) => position is null || position == index + 1);
            if (calls.LastOrDefault(VivimThread.HasResult) is { } call) return (answer, call);
        }

        throw new CommandFailedException("NO_TOOL_RESULT", "no such tool call has a result; see: vivim chat show");
    }

    private static async Task<(ToolCallAddress Address, V1.ChatToolCall Call)> FindPendingAsync(
        ChatClient chat, string text, CancellationToken cancellationToken)
    {
        var thread = await chat.FindThreadAsync(text, cancellationToken);
        var last = (await chat.ReadThreadAsync(thread, cancellationToken: cancellationToken)).Messages.LastOrDefault();
        var call = last?.ToolCalls.FirstOrDefault(one => one.State == V1.ChatToolState.Pending)
            ?? throw new CommandFailedException("TOOL_CALL_CLOSED", "no tool call of this thread waits for you");
        return (new ToolCallAddress(thread, last.Number, (uint)last.ToolCalls.IndexOf(call), call.Name), call);
    }

    private static JsonObject Merge(string arguments, JsonObject changes)
    {
        var merged = Parse(arguments, "the model's arguments are");
        foreach (var (name, value) in changes)
        {
            if (value is null) merged.Remove(name);
            else merged[name] = value.DeepClone();
        }

        return merged;
    }

    private static JsonObject Parse(string json, string what)
    {
        try
        {
            return JsonNode.Parse(json, documentOptions: new() { AllowDuplicateProperties = false }) as JsonObject
                ?? throw new JsonException();
        }
        catch (JsonException)
        {
            throw new CommandFailedException("MALFORMED", $"{what} not a JSON object");
        }
    }

    /// <summary>An act that may still take effect is not reported, so the model never takes it for failed.</summary>
    private static async Task RunAsync(
        ChatClient chat, ToolCallAddress address, Func<Task<string>> act, CancellationToken cancellationToken)
    {
        string result;
        try
        {
            result = await act();
        }
        catch (Exception e) when (e is VivimException { IsTransient: false } or MalformedException or CommandFailedException)
        {
            var cause = string.Concat(e.Message.EnumerateRunes().Take(MaxResultLength));
            await CloseAsync(chat, address, V1.ChatToolState.Failed, cause, cancellationToken);
            throw;
        }

        await CloseAsync(chat, address, V1.ChatToolState.Done, result, cancellationToken);
    }

    private static Task<V1.ChatThread> CloseAsync(
        ChatClient chat,
        ToolCallAddress address,
        V1.ChatToolState state,
        string result,
        CancellationToken cancellationToken) =>
        chat.CloseToolAsync(
            new()
            {
                Thread = address.Thread,
                Message = address.Message,
                Call = address.Index,
                State = state,
                Result = result,
            },
            cancellationToken);
}
