using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Actors.Residents;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Content;
using Vivim.Social.Residents;

namespace Vivim.Gateway.Residents;

/// <summary>Implements the gRPC service vivim.v1.Residents. residents.proto documents each call.</summary>
internal sealed class ResidentsService(
    Offered<ResidentRegistry> registry,
    Offered<InvitationLinks> links,
    Offered<Holdings> holdings,
    Offered<NodeContent> content,
    ILogger<ResidentsService> log) : Protocol.V1.Residents.ResidentsBase
{
    private const int MaxLineLength = 500;
    private const int DefaultPageSize = 100;
    private const int MaxPageSize = 1_000;

    public override Task<OperatorTerms> GetOperatorTerms(GetOperatorTermsRequest request, ServerCallContext context) =>
        Task.FromResult(registry.Value.Terms);

    public override async Task<CheckMoveInResponse> CheckMoveIn(MoveInRequest request, ServerCallContext context)
    {
        await registry.Value.CheckMoveIn(request.Invitation, context.CancellationToken);
        return new CheckMoveInResponse();
    }

    public override Task<Residence> MoveIn(MoveInRequest request, ServerCallContext context) =>
        registry.Value.MoveIn(context.Person(), request.Invitation, context.CancellationToken);

    public override Task<Residence> GetOwnResidence(GetOwnResidenceRequest request, ServerCallContext context) =>
        registry.Value.Read(context.Person(), context.CancellationToken);

    public override async Task<CreateInvitationResponse> CreateInvitation(
        CreateInvitationRequest request, ServerCallContext context)
    {
        RequireLine(request.Note, "a note");
        var created = await links.Value.Create(request);
        log.LogInformation("{Operator} has made the invitation {Id}", context.Caller().Name, created.Invitation.Id);
        return created;
    }

    public override async Task<ListInvitationsResponse> ListInvitations(
        ListInvitationsRequest request, ServerCallContext context) =>
        new() { Invitations = { await links.Value.List(context.CancellationToken) } };

    public override async Task<ResidentInvitation> RevokeInvitation(
        RevokeInvitationRequest request, ServerCallContext context)
    {
        var revoked = await links.Value.Revoke(request.Invitation);
        log.LogInformation("{Operator} has revoked the invitation {Id}", context.Caller().Name, revoked.Id);
        return revoked;
    }

    public override async Task<ListResidentsResponse> ListResidents(
        ListResidentsRequest request, ServerCallContext context)
    {
        if (request.PageToken.Length > 0 && !Did.TryParse(request.PageToken, out _))
            throw ErrorReason.InvalidArgument.Because("the page token is not one of this list");
        var size = request.PageSize == 0 ? DefaultPageSize : (int)Math.Min(request.PageSize, MaxPageSize);
        var found = await registry.Value.List(request.PageToken, size + 1, context.CancellationToken);
        return new ListResidentsResponse
        {
            Residents = { found.Take(size) },
            NextPageToken = found.Count > size ? found[size - 1].Person : "",
        };
    }

    public override async Task<Residence> AddResident(AddResidentRequest request, ServerCallContext context)
    {
        var added = await registry.Value.SetState(ParsePerson(request.Person), ResidenceState.Resident, reason: "");
        log.LogInformation("{Operator} has added the resident {Person}", context.Caller().Name, added.Person);
        return added;
    }

    public override async Task<Residence> RemoveResident(RemoveResidentRequest request, ServerCallContext context)
    {
        RequireLine(request.Reason, "a reason");
        if (string.IsNullOrWhiteSpace(request.Reason))
            throw ErrorReason.InvalidArgument.Because("give a reason, which the person will see");
        var removed = await registry.Value.SetState(ParsePerson(request.Person), ResidenceState.Removed, request.Reason);
        var pins = request.Unpin ? await content.Value.Pins.RemoveAll(removed.Person, context.CancellationToken) : 0;
        log.LogInformation(
            "{Operator} has removed the resident {Person}, and {Pins} pins", context.Caller().Name, removed.Person, pins);
        return removed;
    }

    public override Task<ListTotalsResponse> ListTotals(ListTotalsRequest request, ServerCallContext context)
    {
        var totals = holdings.Value.Totals.Select(total => total.Quota)
            .Select(quota => new ResidentTotal { Setting = quota.Setting, Used = quota.Used, Limit = quota.Limit });
        return Task.FromResult(new ListTotalsResponse { Totals = { totals } });
    }

    private static Did ParsePerson(string text) =>
        RequestValues.Did(text) is { Method: DidMethod.Vivim } person
            ? person
            : throw ErrorReason.InvalidArgument.Because("name a resident by their did:vivim, not by a key");

    private static void RequireLine(string text, string what)
    {
        if (text.EnumerateRunes().Count() > MaxLineLength || text.Any(char.IsControl))
            throw ErrorReason.InvalidArgument.Because($"{what} is one line of at most {MaxLineLength} characters");
    }
}
