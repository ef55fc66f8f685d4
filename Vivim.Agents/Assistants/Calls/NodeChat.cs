using System.Text;
using Vivim.Actors.Disks;
using Vivim.Actors.Residents;
using Vivim.Agents.Ai.Calls;
using Vivim.Agents.Ai.Workers;
using Vivim.Agents.Assistants.Answers;
using Vivim.Agents.Assistants.Settings;
using Vivim.Agents.Assistants.V1;
using Vivim.Chain.Queries;
using Vivim.Protocol.Chats;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Assistants.Calls;

/// <summary>
/// The calls of chat.proto that change a thread or a budget, for the gateway. Each refuses by throwing
/// <see cref="CallRefusedException"/>. Thread-safe.
/// </summary>
public sealed class NodeChat
{
    private const int MaxTextBytes = 32 << 10;
    private const int MaxRequestIdLength = 64;
    private const int MaxResultLength = 2_000;

    private readonly IChatEntities entities;
    private readonly ThreadReader threads;
    private readonly IAssistant assistant;
    private readonly ChatTools tools;
    private readonly ChatLimits limits;
    private readonly IChain chain;
    private readonly DiskReserve? disk;

    /// <param name="disk">The disk that holds the threads, or null if they are in PostgreSQL.</param>
    internal NodeChat(
        IChatEntities entities,
        ThreadReader threads,
        IAssistant assistant,
        ChatTools tools,
        ChatLimits limits,
        IChain chain,
        DiskReserve? disk)
    {
        this.entities = entities;
        this.threads = threads;
        this.assistant = assistant;
        this.tools = tools;
        this.limits = limits;
        this.chain = chain;
        this.disk = disk;
    }

    /// <summary>What all people's threads may take together.</summary>
    public required TotalQuota Total { get; init; }

    /// <summary>Says what the operator allows a person.</summary>
    public async Task<GetChatConfigResponse> GetConfig(Did person, CancellationToken cancellation)
    {
        var reply = await Send(person, new ChatCommand { Read = new() }, cancellation);
        var response = new GetChatConfigResponse { Config = limits.Config, Allowance = reply.Allowance };
        try
        {
            var order = new PersonOrder(person.ToString(), CallPurpose.Chat, reply.Allowance.DailyBudgetMicros > 0);
            response.Model = await assistant.FindModel(order, cancellation);
        }
        catch (CallRefusedException e) when (!e.Reason.IsTemporary)
        {
            // The next answer shows the cause.
        }

        return response;
    }

    /// <summary>Stores a question, and begins its answer.</summary>
    public async Task<ChatThread> Ask(Did person, SendChatMessageRequest request, CancellationToken cancellation)
    {
        ThreadIds.Validate(request.Thread);
        Require(!string.IsNullOrWhiteSpace(request.Text), "the message is empty");
        Require(Encoding.UTF8.GetByteCount(request.Text) <= MaxTextBytes, $"a message has at most {MaxTextBytes} bytes");
        Require(request.Id.Length <= MaxRequestIdLength, $"an id has at most {MaxRequestIdLength} characters");
        disk?.RequireRoom(request.CalculateSize());
        Total.RequireRoom(request.CalculateSize());
        var reply = await Send(person, new ChatCommand { Send = request }, cancellation);
        Total.Add(request.CalculateSize());
        return reply.Thread.Thread;
    }

    /// <summary>Has the running answer stopped.</summary>
    public async Task<ChatThread> Stop(Did person, StopChatAnswerRequest request, CancellationToken cancellation)
    {
        ThreadIds.Validate(request.Thread);
        return (await Send(person, new ChatCommand { Stop = request }, cancellation)).Thread.Thread;
    }

    /// <summary>Erases a thread.</summary>
    public Task Delete(Did person, DeleteChatThreadRequest request, CancellationToken cancellation)
    {
        ThreadIds.Validate(request.Thread);
        return Send(person, new ChatCommand { Delete = request }, cancellation);
    }

    /// <summary>Stores an approval, and runs its tool if that only reads.</summary>
    /// <param name="device">The key of the caller's device, or null for the signing key.</param>
    public async Task<ChatThread> Approve(
        Reader caller, PublicKey? device, ApproveChatToolRequest request, CancellationToken cancellation)
    {
        var person = caller.Person;
        var open = (await threads.Find(person, request.Thread, cancellation)).Open?.Message;
        if (open is null || open.Number != request.Message || request.Call >= open.ToolCalls.Count
            || open.ToolCalls[(int)request.Call] is not { State: ChatToolState.Pending } call)
        {
            throw ErrorReason.ToolCallClosed.Because();
        }

        var approval = request.Approval ?? throw ErrorReason.InvalidArgument.Because("the approval is missing");
        tools.Validate(call.Name, approval.Arguments);
        var address = new ToolCallAddress(request.Thread, request.Message, request.Call, call.Name);
        var key = device
            ?? (await chain.Identities.Find(caller.Origin, person, prove: false, cancellation)).Value.Record?.SigningKey;
        if (key is null || approval.Key != Did.OfKey(key.Value).ToString()
            || !ToolApprovals.Verify(address, approval, chain.Genesis.ChainId))
        {
            throw ErrorReason.SignerNotAuthorized.Because("the approval is not your key's signature of these arguments");
        }

        // The card waits, like the act of an agent or an AI client.
        await assistant.RequireNoStop(cancellation);
        var reply = await Send(person, new ChatCommand { Approve = request }, cancellation);
        if (call.Kind != ChatToolKind.Read) return reply.Thread.Thread;

        // The call is approved, so it ends even if the caller has gone.
        var ended = await tools.Read(person.ToString(), call, approval.Arguments, CancellationToken.None);
        var close = new CloseChatToolRequest
        {
            Thread = request.Thread,
            Message = request.Message,
            Call = request.Call,
            State = ended.State,
            Result = ended.Result,
        };
        return (await Send(person, new ChatCommand { Close = close }, CancellationToken.None)).Thread.Thread;
    }

    /// <summary>Declines a call, or stores the result of an act.</summary>
    public async Task<ChatThread> Close(Did person, CloseChatToolRequest request, CancellationToken cancellation)
    {
        ThreadIds.Validate(request.Thread);
        Require(
            request.State is ChatToolState.Declined or ChatToolState.Done or ChatToolState.Failed,
            "the state is declined, done or failed");
        Require(request.Result.Length <= MaxResultLength, $"a result has at most {MaxResultLength} characters");
        Require(
            request.State == ChatToolState.Declined || !string.IsNullOrWhiteSpace(request.Result), "the result is empty");
        return (await Send(person, new ChatCommand { Close = request }, cancellation)).Thread.Thread;
    }

    /// <summary>Sets a person's own budget, or removes it.</summary>
    /// <param name="origin">The caller's address.</param>
    public async Task<ChatAllowance> SetBudget(
        Did person, SetChatBudgetRequest request, string origin, CancellationToken cancellation)
    {
        Require(
            request.DailyBudgetMicros is >= 0 and <= ChatLimits.MaxMicros,
            $"a budget is 0 to {ChatLimits.MaxMicros} micros");
        if ((await chain.Identities.Find(origin, person, prove: false, cancellation)).Value.Record is null)
        {
            throw ErrorReason.DidUnknown.Because($"{person} is not registered");
        }

        return (await Send(person, new ChatCommand { SetBudget = request }, cancellation)).Allowance;
    }

    private static void Require(bool condition, string problem)
    {
        if (!condition) throw ErrorReason.InvalidArgument.Because(problem);
    }

    private Task<ChatReply> Send(Did person, ChatCommand command, CancellationToken cancellation)
    {
        command.Owner = person.ToString();
        return entities.Send(command, cancellation);
    }
}
