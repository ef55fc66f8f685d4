using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Private reports, takedowns and appeals at one operator. A person's key reports and appeals; the other calls need a
/// moderator's or an operator's. Safe for concurrent use. Does not own the key.
/// </summary>
public sealed class ModerationClient
{
    private readonly TokenCalls calls;
    private readonly V1.Moderation.ModerationClient moderation;

    internal ModerationClient(TokenCalls calls, V1.Moderation.ModerationClient moderation)
    {
        this.calls = calls;
        this.moderation = moderation;
    }

    /// <summary>Lists the takedowns in force of the key's person, their posts and their files.</summary>
    public async Task<IReadOnlyList<V1.Takedown>> ListOwnTakedownsAsync(CancellationToken cancellationToken = default) =>
        (await calls.CallAsync(o => moderation.ListOwnTakedownsAsync(new(), o), cancellationToken)
            .ConfigureAwait(false)).Takedowns;

    /// <summary>Sends a report that only this operator's moderators see.</summary>
    public Task<V1.SubmitReportResponse> SubmitReportAsync(
        V1.SubmitReportRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => moderation.SubmitReportAsync(request, o), cancellationToken);

    /// <summary>Appeals against a takedown, as its author.</summary>
    public Task<V1.Takedown> AppealTakedownAsync(
        V1.AppealTakedownRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => moderation.AppealTakedownAsync(request, o), cancellationToken);

    /// <summary>Stops the cluster from serving and fetching a target's texts and files.</summary>
    public Task<V1.TakedownResult> AddTakedownAsync(
        V1.AddTakedownRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => moderation.AddTakedownAsync(request, o), cancellationToken);

    /// <summary>Ends a takedown, which also grants its appeals.</summary>
    public Task<V1.TakedownResult> LiftTakedownAsync(
        V1.LiftTakedownRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => moderation.LiftTakedownAsync(request, o), cancellationToken);

    /// <summary>Erases what a takedown covers. Only an operator may.</summary>
    public Task<V1.TakedownResult> PurgeTakedownAsync(
        V1.PurgeTakedownRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => moderation.PurgeTakedownAsync(request, o), cancellationToken);

    /// <summary>Lists a page of takedowns, newest first.</summary>
    public Task<V1.ListTakedownsResponse> ListTakedownsAsync(
        V1.ListTakedownsRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => moderation.ListTakedownsAsync(request, o), cancellationToken);

    /// <summary>Lists a page of the reports, appeals and proposals that wait, oldest first.</summary>
    public Task<V1.ListQueueResponse> ListQueueAsync(
        V1.ListQueueRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => moderation.ListQueueAsync(request, o), cancellationToken);

    /// <summary>Closes reports without a takedown.</summary>
    public Task<V1.DismissReportsResponse> DismissReportsAsync(
        V1.DismissReportsRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => moderation.DismissReportsAsync(request, o), cancellationToken);

    /// <summary>Rejects the open appeals of a takedown.</summary>
    public Task<V1.Takedown> RejectAppealAsync(
        V1.RejectAppealRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => moderation.RejectAppealAsync(request, o), cancellationToken);

    /// <summary>Approves or denies an agent's proposal in the queue.</summary>
    public Task<V1.Decision> DecideProposalAsync(
        V1.DecideProposalRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => moderation.DecideProposalAsync(request, o), cancellationToken);

    /// <summary>Lists the moderation agents' closed decisions, newest first, except those to do nothing.</summary>
    public Task<V1.ListDecisionsResponse> ListClosedDecisionsAsync(
        V1.ListClosedDecisionsRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => moderation.ListClosedDecisionsAsync(request, o), cancellationToken);

    /// <summary>Overrides an agent's decision about a post or a reported person, and has its act undone.</summary>
    public Task<V1.Decision> UndoDecisionAsync(
        V1.UndoDecisionRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => moderation.UndoDecisionAsync(request, o), cancellationToken);

    /// <summary>Reads a picture that a report keeps, or a file that is taken down.</summary>
    public Task<V1.ReadEvidenceResponse> ReadEvidenceAsync(
        V1.ReadEvidenceRequest request, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => moderation.ReadEvidenceAsync(request, o), cancellationToken);
}
