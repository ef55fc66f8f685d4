using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Replicas.Graph;
using Vivim.Social.Tables;

namespace Vivim.Gateway.Chain;

/// <summary>Implements the gRPC service vivim.v1.Identity. Vivim.Protocol/protos/vivim/v1/identity.proto documents each call.</summary>
internal sealed class IdentityService(
    Offered<IChain> chain, Offered<DeviceProofs> devices, Offered<FeedQueries> feeds, TimeProvider clock)
    : Protocol.V1.Identity.IdentityBase
{
    /// <summary>An identity with all its devices and endpoints occupies at most about this much.</summary>
    private const long IdentityBytes = 8 * 1024;

    private IdentityQueries Queries => chain.Value.Identities;

    public override async Task<GetIdentityResponse> GetIdentity(GetIdentityRequest request, ServerCallContext context)
    {
        var (found, height, proof) = await Find(RequestValues.Did(request.Did), request.MinHeight, request.Prove, context);
        return ToMessage(found, height, proof);
    }

    public override async Task<BatchGetIdentitiesResponse> BatchGetIdentities(BatchGetIdentitiesRequest request, ServerCallContext context)
    {
        var dids = RequestValues.Batch(request.Dids, RequestValues.Did);
        await chain.Value.Reach(request.MinHeight, request.Prove, context);
        await context.TakeBytes(request.Prove ? AnswerBytes.ProofBytes + (dids.Count * 2 * IdentityBytes) : dids.Count * IdentityBytes);
        var (found, height, proof) = await Queries.Find(context.Caller().Origin, dids, request.Prove, context.CancellationToken);
        return new() { Identities = { found.Select(one => ToMessage(one, height)) }, Height = height, Proof = proof.ToMessage() };
    }

    public override async Task<ResolveDidResponse> ResolveDid(ResolveDidRequest request, ServerCallContext context)
    {
        var did = RequestValues.RegisteredDid(request.Did);
        var (found, height, proof) = await Find(did, request.MinHeight, request.Prove, context);
        var document = DidDocuments.Of(found, height, clock.GetUtcNow().ToUnixTimeMilliseconds())
            ?? throw ErrorReason.DidUnknown.Because($"{did} is not registered");
        return new() { DidDocument = document, Height = height, Proof = proof.ToMessage() };
    }

    public override async Task<ListKeyOperationsResponse> ListKeyOperations(ListKeyOperationsRequest request, ServerCallContext context)
    {
        var did = RequestValues.RegisteredDid(request.Did);
        await chain.Value.Reach(request.MinHeight, request.Prove, context);
        await context.TakeBytes(AnswerBytes.PageBytes + (request.Prove ? AnswerBytes.ProofBytes : 0));
        var (page, height, proof) =
            await Queries.KeyLog(context.Caller().Origin, did, request.From, request.Prove, context.CancellationToken);
        return new ListKeyOperationsResponse
        {
            Operations = { page.Entries.Select(entry => entry.ToMessage()) },
            HasMore = page.HasMore,
            Height = height,
            Proof = proof.ToMessage(),
            BlockTimeMs = page.BlockTimeMs,
        };
    }

    public override async Task<GetDeviceProofResponse> GetDeviceProof(
        GetDeviceProofRequest request, ServerCallContext context)
    {
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        var answer = await devices.Value.Find(context.Caller().Origin, request, context.CancellationToken);
        // Only now, so that calls which wait for peers hold none of the memory for answers.
        await context.TakeBytes(answer.CalculateSize());
        return answer;
    }

    public override async Task<CompleteDidResponse> CompleteDid(CompleteDidRequest request, ServerCallContext context)
    {
        var start = RequestValues.Hex(request.Prefix, "a prefix", Protocol.Identities.RecoveryCode.DidPrefixSize);
        await chain.Value.Reach(request.MinHeight, prove: false, context);
        var found = await Queries.Complete(context.Caller().Origin, start, context.CancellationToken);
        return new CompleteDidResponse { Did = found.Value?.ToString() ?? "" };
    }

    public override async Task<GetAccountResponse> GetAccount(GetAccountRequest request, ServerCallContext context)
    {
        var did = RequestValues.Did(request.Did);
        await chain.Value.Reach(request.MinHeight, request.Prove, context);
        if (request.Prove) await context.TakeBytes(AnswerBytes.ProofBytes);
        var (account, height, proof) = await Queries.Account(context.Caller().Origin, did, request.Prove, context.CancellationToken);
        var response = ToMessage(account, height, proof);
        if (!request.Prove) await DropDeletedFollows([did], [response], context);
        return response;
    }

    public override async Task<BatchGetAccountsResponse> BatchGetAccounts(BatchGetAccountsRequest request, ServerCallContext context)
    {
        var dids = RequestValues.Batch(request.Dids, RequestValues.Did);
        await chain.Value.Reach(request.MinHeight, request.Prove, context);
        if (request.Prove) await context.TakeBytes(AnswerBytes.ProofBytes + (dids.Count * AnswerBytes.ProvenKeyBytes));
        var (found, height, proof) = await Queries.Accounts(context.Caller().Origin, dids, request.Prove, context.CancellationToken);
        var accounts = found.Select(one => ToMessage(one, height)).ToList();
        if (!request.Prove) await DropDeletedFollows(dids, accounts, context);
        return new() { Accounts = { accounts }, Height = height, Proof = proof.ToMessage() };
    }

    private static GetIdentityResponse ToMessage(FoundIdentity found, ulong height, ProofFile? proof = null)
    {
        var response = new GetIdentityResponse { Did = $"{found.Did}", Height = height, Proof = proof.ToMessage() };
        if (found.Record is not { } record) return response;
        response.Found = true;
        response.SigningKey = Messages.DidOf(record.SigningKey);
        response.RotationKeys.AddRange(record.RotationKeys.Select(Messages.DidOf));
        response.RegistrationHeight = record.RegistrationHeight;
        response.Deletion = found.Deletion?.ToMessage();
        response.Devices.AddRange(found.Devices.Select(device => device.ToMessage()));
        response.Endpoints.AddRange(found.Endpoints.Select(endpoint => endpoint.ToMessage()));
        return response;
    }

    private static GetAccountResponse ToMessage(FoundAccount account, ulong height, ProofFile? proof = null) => new()
    {
        Nonce = account.Record.Nonce,
        QuotaLeft = account.QuotaLeft,
        QuotaRenewalHeight = account.QuotaRenewalHeight,
        InvitedBy = $"{account.InvitedBy}",
        Followers = account.Record.Followers,
        Following = account.Record.Following,
        Height = height,
        Proof = proof.ToMessage(),
    };

    /// <summary>Nonces and quotas must be readable while the feeds are not, so the counts are then the state's.</summary>
    private async Task DropDeletedFollows(IReadOnlyList<Did> persons, List<GetAccountResponse> accounts, ServerCallContext context)
    {
        if (feeds.Find() is not { Lag.Posts: not null } queries) return;
        var inState = accounts.ConvertAll(account => new FollowCounts(account.Followers, account.Following));
        var counts = await queries.CountShownFollows(context.Caller().Origin, persons, inState, context.CancellationToken);
        foreach (var (account, count) in accounts.Zip(counts))
        {
            account.Followers = count.Followers;
            account.Following = count.Following;
        }
    }

    private async Task<StateAnswer<FoundIdentity>> Find(Did did, ulong minHeight, bool prove, ServerCallContext context)
    {
        await chain.Value.Reach(minHeight, prove, context);
        if (prove) await context.TakeBytes(AnswerBytes.ProofBytes);
        return await Queries.Find(context.Caller().Origin, did, prove, context.CancellationToken);
    }
}
