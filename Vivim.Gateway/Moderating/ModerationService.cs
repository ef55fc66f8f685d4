using Grpc.Core;
using Vivim.Actors.Admissions;
using Vivim.Actors.Parts;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Content;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.V1;
using Vivim.Social.Moderation.Reports;
using Vivim.Social.Moderation.Review;
using Vivim.Social.Moderation.Takedowns;

namespace Vivim.Gateway.Moderating;

/// <summary>vivim.v1.Moderation. Its .proto file describes each call.</summary>
[SameOrigin]
internal sealed class ModerationService(
    Offered<TakedownControl> takedowns, Offered<TakedownAppeals> appeals, Offered<ReportIntake> reports, Offered<QueueReview> queue,
    Offered<ProposalReview> proposals, Offered<AdmissionRegistry> admissions)
    : Protocol.V1.Moderation.ModerationBase
{
    public override Task<SubmitReportResponse> SubmitReport(SubmitReportRequest request, ServerCallContext context) =>
        reports.Value.Submit(request, context.Person(), context.CancellationToken);

    public override Task<ListTakedownsResponse> ListOwnTakedowns(ListOwnTakedownsRequest request, ServerCallContext context) =>
        appeals.Value.ListOwn(context.Caller().Name, context.CancellationToken);

    public override Task<Takedown> AppealTakedown(AppealTakedownRequest request, ServerCallContext context) =>
        appeals.Value.Appeal(request, $"{context.Person()}");

    public override async Task<TakedownResult> AddTakedown(AddTakedownRequest request, ServerCallContext context) =>
        await takedowns.Value.Add(request, await NameModerator(context), context.CancellationToken);

    public override async Task<TakedownResult> LiftTakedown(LiftTakedownRequest request, ServerCallContext context) =>
        await takedowns.Value.Lift(request, await NameModerator(context), context.CancellationToken);

    public override async Task<TakedownResult> PurgeTakedown(PurgeTakedownRequest request, ServerCallContext context) =>
        await takedowns.Value.Purge(request, await NameModerator(context), context.CancellationToken);

    public override Task<ListTakedownsResponse> ListTakedowns(ListTakedownsRequest request, ServerCallContext context) =>
        takedowns.Value.List(request, context.CancellationToken);

    public override Task<ListQueueResponse> ListQueue(ListQueueRequest request, ServerCallContext context) =>
        queue.Value.List(request.Offset, context.CancellationToken);

    public override async Task<DismissReportsResponse> DismissReports(DismissReportsRequest request, ServerCallContext context)
    {
        await queue.Value.Dismiss(request.Ids, await NameModerator(context));
        return new DismissReportsResponse();
    }

    public override async Task<Takedown> RejectAppeal(RejectAppealRequest request, ServerCallContext context) =>
        await appeals.Value.Reject(request, await NameModerator(context));

    public override Task<Decision> DecideProposal(DecideProposalRequest request, ServerCallContext context) =>
        proposals.Value.Decide(request, context.Caller().Name, context.CancellationToken);

    public override Task<ListDecisionsResponse> ListClosedDecisions(
        ListClosedDecisionsRequest request, ServerCallContext context) =>
        proposals.Value.ListClosed(request, context.CancellationToken);

    public override Task<Decision> UndoDecision(UndoDecisionRequest request, ServerCallContext context) =>
        proposals.Value.Undo(request, context.Caller().Name, context.CancellationToken);

    public override async Task<ReadEvidenceResponse> ReadEvidence(ReadEvidenceRequest request, ServerCallContext context)
    {
        await context.KeepBytes(ReportIntake.MaxPictureBytes);
        return await queue.Value.ReadEvidence(ContentCall.CidOf(request.Cid), context.CancellationToken);
    }

    /// <summary>The log outlasts an admission, after which a browser's key would tell nobody anything.</summary>
    private async Task<string> NameModerator(ServerCallContext context)
    {
        var caller = context.Caller();
        if (caller is not { Kind: CallerKind.Admitted, Did: { } key }) return caller.Name;
        var admission = await admissions.Value.Find(key, context.CancellationToken);
        return admission is null ? caller.Name : $"{admission.Code} {admission.Name}".TrimEnd();
    }
}
