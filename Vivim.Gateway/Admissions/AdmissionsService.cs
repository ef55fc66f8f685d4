using Grpc.Core;
using Vivim.Actors.Admissions;
using Vivim.Actors.Parts;
using Vivim.Gateway.Callers;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Tokens;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Admissions;

/// <summary>vivim.v1.Admissions. Its .proto file describes each call.</summary>
internal sealed class AdmissionsService(Offered<AdmissionRegistry> registry, TimeProvider clock, ILogger<AdmissionsService> log)
    : V1.Admissions.AdmissionsBase
{
    private const int MaxNameLength = 64;
    private const int MaxLifetimeDays = 90;

    public override async Task<V1.Admission> Admit(V1.AdmitRequest request, ServerCallContext context)
    {
        Validate(request);
        var expiry = clock.GetUtcNow().AddMilliseconds(request.LifetimeMs);
        var admission = new V1.Admission
        {
            Code = ParseCode(request.Code),
            Name = request.Name,
            Rights = { request.Rights.Distinct().Order() },
            ExpiresAtMs = expiry.ToUnixTimeMilliseconds(),
            AdmittedBy = context.Caller().Name,
        };
        await registry.Value.Admit(admission, context.CancellationToken);
        log.LogInformation(
            "{Operator} has admitted {Code} until {Expiry:u}, with the rights {Rights}",
            admission.AdmittedBy, admission.Code, expiry, string.Join(", ", admission.Rights));
        return admission;
    }

    public override async Task<V1.ListAdmissionsResponse> ListAdmissions(
        V1.ListAdmissionsRequest request, ServerCallContext context) =>
        new() { Admissions = { await registry.Value.List(context.CancellationToken) } };

    public override async Task<V1.RevokeAdmissionResponse> RevokeAdmission(
        V1.RevokeAdmissionRequest request, ServerCallContext context)
    {
        var code = ParseCode(request.Code);
        await registry.Value.Revoke(code, context.CancellationToken);
        log.LogInformation("{Operator} has revoked the admission of {Code}", context.Caller().Name, code);
        return new V1.RevokeAdmissionResponse();
    }

    public override async Task<V1.GetOwnAdmissionResponse> GetOwnAdmission(
        V1.GetOwnAdmissionRequest request, ServerCallContext context)
    {
        var key = context.Caller().Key ?? throw ErrorReason.TokenMissing.Because();
        return new V1.GetOwnAdmissionResponse
        {
            Code = AdmissionCode.Of(key),
            Admission = await registry.Value.Find(key, context.CancellationToken),
        };
    }

    private static void Validate(V1.AdmitRequest request)
    {
        if (request.LifetimeMs is < TimeSpan.MillisecondsPerSecond or > MaxLifetimeDays * TimeSpan.MillisecondsPerDay)
            throw ErrorReason.InvalidArgument.Because($"an admission lasts from 1 s to {MaxLifetimeDays} days");
        if (request.Name.EnumerateRunes().Count() > MaxNameLength || request.Name.Any(char.IsControl))
            throw ErrorReason.InvalidArgument.Because($"an admission's name is one line of at most {MaxNameLength} characters");
        if (request.Rights.Count == 0 || !request.Rights.All(right => right != default && Enum.IsDefined(right)))
            throw ErrorReason.InvalidArgument.Because("name at least one right, and only those of OperatorRight");
    }

    private static string ParseCode(string text)
    {
        try
        {
            return AdmissionCode.Normalize(text);
        }
        catch (FormatException e)
        {
            throw ErrorReason.InvalidArgument.Because(e.Message);
        }
    }
}
