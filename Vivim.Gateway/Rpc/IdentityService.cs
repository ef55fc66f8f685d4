using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Protocol.V1;

namespace Vivim.Gateway.Rpc;

/// <summary>Implements the gRPC service vivim.v1.Identity. Vivim.Protocol/protos/vivim/v1/identity.proto documents each call.</summary>
internal sealed class IdentityService(Offered<IChain> chain) : Protocol.V1.Identity.IdentityBase
{
    public override async Task<GetIdentityResponse> GetIdentity(GetIdentityRequest request, ServerCallContext context)
    {
        var did = RequestValues.Did(request.Did);
        if (request.Prove) await context.TakeBytes(AnswerBytes.ProofBytes);
        var (found, height, proof) =
            await chain.Value.Identities.Find(context.Caller().Origin, did, request.Prove, context.CancellationToken);
        var response = new GetIdentityResponse { Did = found.Did?.ToString() ?? "", Height = height, Proof = proof.ToMessage() };
        if (found.Record is not { } record) return response;
        response.Found = true;
        response.SigningKey = Messages.DidOf(record.SigningKey);
        response.RotationKeys.AddRange(record.RotationKeys.Select(Messages.DidOf));
        response.RegistrationHeight = record.RegistrationHeight;
        response.Devices.AddRange(found.Devices.Select(device => device.ToMessage()));
        response.Endpoints.AddRange(found.Endpoints.Select(endpoint => endpoint.ToMessage()));
        return response;
    }

    public override async Task<ListKeyOperationsResponse> ListKeyOperations(ListKeyOperationsRequest request, ServerCallContext context)
    {
        var did = RequestValues.RegisteredDid(request.Did);
        await context.TakeBytes(AnswerBytes.PageBytes + (request.Prove ? AnswerBytes.ProofBytes : 0));
        var (page, height, proof) =
            await chain.Value.Identities.KeyLog(context.Caller().Origin, did, request.From, request.Prove, context.CancellationToken);
        return new ListKeyOperationsResponse
        {
            Operations = { page.Entries.Select(entry => entry.ToMessage()) },
            HasMore = page.HasMore,
            Height = height,
            Proof = proof.ToMessage(),
            BlockTimeMs = page.BlockTimeMs,
        };
    }

    public override async Task<CompleteDidResponse> CompleteDid(CompleteDidRequest request, ServerCallContext context)
    {
        var start = RequestValues.Hex(request.Prefix, "a prefix", Protocol.Identities.RecoveryCode.DidPrefixSize);
        var found = await chain.Value.Identities.Complete(context.Caller().Origin, start, context.CancellationToken);
        return new CompleteDidResponse { Did = found.Value?.ToString() ?? "" };
    }

    public override async Task<GetAccountResponse> GetAccount(GetAccountRequest request, ServerCallContext context)
    {
        var did = RequestValues.Did(request.Did);
        if (request.Prove) await context.TakeBytes(AnswerBytes.ProofBytes);
        var (account, height, proof) =
            await chain.Value.Identities.Account(context.Caller().Origin, did, request.Prove, context.CancellationToken);
        return new GetAccountResponse
        {
            Nonce = account.Record.Nonce,
            QuotaLeft = account.QuotaLeft,
            QuotaRenewalHeight = account.QuotaRenewalHeight,
            InvitedBy = account.InvitedBy?.ToString() ?? "",
            Followers = account.Record.Followers,
            Following = account.Record.Following,
            Height = height,
            Proof = proof.ToMessage(),
        };
    }
}
