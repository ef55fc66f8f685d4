using System.Runtime.CompilerServices;
using Grpc.Core;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>The calls of chat.proto: a person's assistant. Each method throws <see cref="VivimException"/>.</summary>
public sealed class ChatClient
{
    private readonly TokenCalls calls;
    private readonly V1.Chat.ChatClient service;
    private readonly TimeProvider time;

    internal ChatClient(TokenCalls calls, V1.Chat.ChatClient service, TimeProvider time)
    {
        this.calls = calls;
        this.service = service;
        this.time = time;
    }

    /// <summary>Reads what the operator allows, and what the person has left today.</summary>
    public Task<V1.GetChatConfigResponse> GetConfigAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.GetChatConfigAsync(new(), o), cancellationToken);

    /// <summary>Lists the person's threads, the latest first.</summary>
    public Task<V1.ListChatThreadsResponse> ListThreadsAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.ListChatThreadsAsync(new(), o), cancellationToken);

    /// <summary>Reads the page of messages below a number, or with 0 the last page.</summary>
    public Task<V1.ReadChatThreadResponse> ReadThreadAsync(
        string thread, ulong before = 0, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.ReadChatThreadAsync(new() { Thread = thread, Before = before }, o), cancellationToken);

    /// <summary>
    /// Follows the messages after a number until no answer is running. After a broken connection it begins again, so a
    /// message may come twice.
    /// </summary>
    public IAsyncEnumerable<V1.ChatUpdate> WatchThreadAsync(
        string thread, ulong after, CancellationToken cancellationToken = default)
    {
        var request = new V1.WatchChatThreadRequest { Thread = thread, After = after };
        return ResumableStream.ReadAsync(
            calls.BeginAsync, o => service.WatchChatThread(request, o), endless: false, time, cancellationToken);
    }

    /// <summary>Stores a question, and begins its answer. With an id, it is safe to repeat.</summary>
    public Task<V1.ChatThread> SendAsync(
        V1.SendChatMessageRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.SendChatMessageAsync(request, o), cancellationToken);

    /// <summary>Ends a thread's running answer.</summary>
    public Task<V1.ChatThread> StopAsync(string thread, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.StopChatAnswerAsync(new() { Thread = thread }, o), cancellationToken);

    /// <summary>Erases a thread.</summary>
    public Task DeleteThreadAsync(string thread, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.DeleteChatThreadAsync(new() { Thread = thread }, o), cancellationToken);

    /// <summary>Approves a tool call. <see cref="Protocol.Chats.ToolApprovals"/> signs the approval.</summary>
    public Task<V1.ChatThread> ApproveToolAsync(
        V1.ApproveChatToolRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.ApproveChatToolAsync(request, o), cancellationToken);

    /// <summary>Declines a tool call, or reports how an approved act has ended.</summary>
    public Task<V1.ChatThread> CloseToolAsync(
        V1.CloseChatToolRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.CloseChatToolAsync(request, o), cancellationToken);

    /// <summary>Hands text to the node's model. It costs money, so a broken connection is not tried again.</summary>
    public async IAsyncEnumerable<V1.ConsultUpdate> ConsultAsync(
        V1.ConsultRequest request, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var attempt = await calls.BeginAsync(cancellationToken).ConfigureAwait(false);
        using var call = service.Consult(request, attempt.Options);
        while (await MoveNextAsync().ConfigureAwait(false)) yield return call.ResponseStream.Current;

        async Task<bool> MoveNextAsync()
        {
            try
            {
                return await call.ResponseStream.MoveNext(cancellationToken).ConfigureAwait(false);
            }
            catch (RpcException e)
            {
                cancellationToken.ThrowIfCancellationRequested();
                throw attempt.Fail(e);
            }
        }
    }

    /// <summary>Sets one person's daily budget. It needs an operator's key.</summary>
    public Task<V1.ChatAllowance> SetBudgetAsync(
        V1.SetChatBudgetRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => service.SetChatBudgetAsync(request, o), cancellationToken);
}
