using System.Net;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Gateway.Errors;
using Vivim.Gateway.Limits;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;

namespace Vivim.Gateway.Callers;

/// <summary>Stands before every endpoint, of gRPC and of HTTP: finds out who calls, and lets in only who may.</summary>
internal sealed class CallerGate(Offers offers, TokenGate tokens, CallRates rates, LimitTally tally, ILogger<CallerGate> log)
{
    /// <summary>Whether a call carries an operator's valid token, for the places that the limits keep for operators.</summary>
    public bool IsOperators(HttpContext http) =>
        offers.Find<NetworkIdentity>() is { } network
        && tokens.HolderOf(http.Request.Headers.Authorization, network) is { } holder
        && tokens.IsOperator(holder, network);

    /// <summary>Serves a call, or refuses it before its request is read.</summary>
    public async Task Serve(HttpContext http, RequestDelegate next)
    {
        if (PublicMethods.NameOf(http.GetEndpoint()) is { } method && await Admit(http, method) is { } refusal)
            await EarlyRefusal.Write(http, refusal);
        else await next(http);
    }

    private async ValueTask<CallRefusedException?> Admit(HttpContext http, string method)
    {
        try
        {
            var caller = await Identify(http, method);
            http.Features.Set(caller);
            if (rates.TryCharge(caller, http.Response)) return null;
            tally.Call(LimitRefusal.Rate.Reason.Name);
            return LimitRefusal.Rate.ToException();
        }
        catch (Exception e)
        {
            return CallFailure.Explain(e, method, log, http.RequestAborted);
        }
    }

    private async ValueTask<Caller> Identify(HttpContext http, string method)
    {
        var call = new TokenCall(http.Request.Headers.Authorization, http.Connection.RemoteIpAddress ?? IPAddress.None, method);
        var anonymous = new Caller(CallerKind.Anonymous, CallerAddress.Of(call.Remote), null);
        if (PublicMethods.All.Contains(method))
        {
            return offers.Find<NetworkIdentity>() is { } known && tokens.HolderOf(call.Authorization, known) is { } holder
                ? await Recognize(anonymous, holder, known, http.RequestAborted)
                : anonymous;
        }

        var network = offers.Require<NetworkIdentity>();
        if (http.GetEndpoint()?.Metadata.GetMetadata<ForPersonsAttribute>() is null)
            return anonymous with { Kind = CallerKind.Operator, Did = tokens.RequireOperator(call, network) };
        var caller = await Recognize(anonymous, tokens.RequireHolder(call, network), network, http.RequestAborted);
        return caller.Kind == CallerKind.Anonymous ? throw ErrorReason.NotAPerson.Because() : caller;
    }

    /// <summary>Keys cost nothing, so the holder of a key that signs for nobody stays anonymous.</summary>
    private async ValueTask<Caller> Recognize(Caller anonymous, Did key, NetworkIdentity network, CancellationToken cancellation)
    {
        if (tokens.IsOperator(key, network)) return anonymous with { Kind = CallerKind.Operator, Did = key };
        var found = await offers.Require<IChain>().Identities.Find(anonymous.Origin, key, prove: false, cancellation);
        return found.Value.Did is { } person ? anonymous with { Kind = CallerKind.Person, Did = person } : anonymous;
    }
}
