using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Uses a cluster's AI workers. ai.proto describes the requests. Notes need a person's key, and all else an operator's.
/// Every call throws <see cref="VivimException"/> with a reason of docs/reference/errors.md. Safe for concurrent use. Does not own the key.
/// </summary>
public sealed class AiClient
{
    private readonly TokenCalls calls;
    private readonly V1.Ai.AiClient ai;

    internal AiClient(TokenCalls calls, V1.Ai.AiClient ai) => (this.calls, this.ai) = (calls, ai);

    /// <summary>Lets the assistant answer. If the outcome is unknown, send the request again with the same id.</summary>
    public Task<V1.AskResponse> AskAsync(V1.AskRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => ai.AskAsync(request, o), cancellationToken);

    /// <summary>Lists the models that the provider keys serve.</summary>
    public Task<V1.ListModelsResponse> ListModelsAsync(V1.ListModelsRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => ai.ListModelsAsync(request, o), cancellationToken);

    /// <summary>Lists the providers, with their keys and the node's circuit breakers.</summary>
    public Task<V1.ListProvidersResponse> ListProvidersAsync(
        V1.ListProvidersRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => ai.ListProvidersAsync(request, o), cancellationToken);

    /// <summary>Runs a tool. If the outcome is unknown, send the request again with the same id.</summary>
    public Task<V1.ToolRun> RunToolAsync(V1.RunToolRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => ai.RunToolAsync(request, o), cancellationToken);

    /// <summary>Adds an MCP server, or replaces its secret and its settings.</summary>
    public Task<V1.ToolServer> AddToolServerAsync(
        V1.AddToolServerRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => ai.AddToolServerAsync(request, o), cancellationToken);

    /// <summary>Lists the tool servers as the node has last seen them.</summary>
    public Task<V1.ListToolServersResponse> ListToolServersAsync(
        V1.ListToolServersRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => ai.ListToolServersAsync(request, o), cancellationToken);

    /// <summary>Asks a server for its tools.</summary>
    public Task<V1.ToolServer> GetToolServerAsync(
        V1.GetToolServerRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => ai.GetToolServerAsync(request, o), cancellationToken);

    /// <summary>Deletes a server with its secret and its approvals.</summary>
    public Task<V1.RemoveToolServerResponse> RemoveToolServerAsync(
        V1.RemoveToolServerRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => ai.RemoveToolServerAsync(request, o), cancellationToken);

    /// <summary>Approves a server's tool.</summary>
    public Task<V1.ServerTool> ApproveServerToolAsync(
        V1.ApproveServerToolRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => ai.ApproveServerToolAsync(request, o), cancellationToken);

    /// <summary>Takes a tool's approval back.</summary>
    public Task<V1.WithdrawServerToolResponse> WithdrawServerToolAsync(
        V1.WithdrawServerToolRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => ai.WithdrawServerToolAsync(request, o), cancellationToken);

    /// <summary>Keeps a note.</summary>
    public Task<V1.Note> RememberAsync(V1.RememberRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => ai.RememberAsync(request, o), cancellationToken);

    /// <summary>Searches or lists notes.</summary>
    public Task<V1.RecallResponse> RecallAsync(V1.RecallRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => ai.RecallAsync(request, o), cancellationToken);

    /// <summary>Deletes notes for good.</summary>
    public Task<V1.ForgetResponse> ForgetAsync(V1.ForgetRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => ai.ForgetAsync(request, o), cancellationToken);

    /// <summary>Sends prompts to a provider's batch endpoint.</summary>
    public Task<V1.AiBatch> SubmitBatchAsync(V1.SubmitBatchRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => ai.SubmitBatchAsync(request, o), cancellationToken);

    /// <summary>Returns a batch's answers once it has ended, or cancels it.</summary>
    public Task<V1.AiBatch> GetBatchAsync(V1.GetBatchRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => ai.GetBatchAsync(request, o), cancellationToken);
}
