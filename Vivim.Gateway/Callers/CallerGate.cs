using System.Net;
using Vivim.Actors.Admissions;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Gateway.Errors;
using Vivim.Gateway.Limits;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Residents;

namespace Vivim.Gateway.Callers;

/// <summary>Stands before every endpoint, of gRPC and of HTTP: finds out who calls, and enforces <see cref="CallRights"/>.</summary>
internal sealed class CallerGate(
    Offers offers, TokenGate tokens, CallRates rates, LimitTally tally, TimeProvider clock, ILogger<CallerGate> log)
    : ICallerLookup
{
    private static readonly TimeSpan GreetLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(30);

    private long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    public bool IsOperators(HttpContext http) =>
        offers.Find<NetworkIdentity>() is { } network
        && tokens.HolderOf(http.Request.Headers.Authorization, network) is { } holder
        && tokens.IsOperator(holder, network);

    public async Task<Did?> FindPerson(HttpContext http)
    {
        if (CallRights.NameOf(http.GetEndpoint()) is not { } method) return null;
        if (CallRights.Of(method).Audience is not (Audience.Anybody or Audience.Readers or Audience.Persons)) return null;
        try
        {
            var caller = await Greet(http, CreateAnonymous(http));
            if (caller.Kind != CallerKind.Person) return null;
            http.Features.Set(new FoundPerson(caller));
            return caller.Did;
        }
        catch (Exception e)
        {
            log.LogDebug(e, "a caller of {Method} was not looked up; its admission tries again", method);
            return null;
        }
    }

    /// <summary>Serves a call, or refuses it before its request is read.</summary>
    public async Task Serve(HttpContext http, RequestDelegate next)
    {
        if (CallRights.NameOf(http.GetEndpoint()) is not { } method) await next(http);
        else if (await Admit(http, method) is { } refusal) await EarlyRefusal.Write(http, refusal);
        else if (http.Features.Get<Caller>() is { Kind: CallerKind.Admitted, Did: { } key } && CallForm.IsStream(http))
            await ServeUntil(http, next, end => WaitUntilDenied(key, CallRights.Of(method).Admission!.Value, end));
        else if (http.Features.Get<Caller>() is { Kind: CallerKind.Person, Key: { } own } person && CallForm.IsStream(http))
            await ServeUntil(http, next, end => WaitUntilRevoked(person, own, end));
        else await next(http);
    }

    private static Caller CreateAnonymous(HttpContext http) => new(CallerKind.Anonymous, CallSource.Of(http).Address, null);

    /// <summary>Cancels a stream when its caller loses the right to it.</summary>
    private static async Task ServeUntil(HttpContext http, RequestDelegate next, Func<CancellationToken, Task> waitUntilDenied)
    {
        var aborted = http.RequestAborted;
        using var end = CancellationTokenSource.CreateLinkedTokenSource(aborted);
        var denied = waitUntilDenied(end.Token);
        http.RequestAborted = end.Token;
        try
        {
            var serving = next(http);
            await Task.WhenAny(serving, denied);
            await end.CancelAsync();
            await denied.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await serving;
        }
        finally
        {
            http.RequestAborted = aborted;
        }
    }

    private Task WaitUntilDenied(Did key, OperatorRight right, CancellationToken cancellation) =>
        offers.Find<AdmissionRegistry>()?.WaitUntilDenied(key, right, cancellation) ?? Task.CompletedTask;

    /// <summary>Completes once a key no longer acts for its person. A lookup that fails ends no stream.</summary>
    private async Task WaitUntilRevoked(Caller person, Did key, CancellationToken cancellation)
    {
        while (true)
        {
            await Task.Delay(RecheckInterval, clock, cancellation);
            var lookup = offers.Require<IChain>().Identities.Find(person.Origin, key, prove: false, cancellation);
            await ((Task)lookup).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!lookup.IsCompletedSuccessfully) continue;
            var (found, height, _) = await lookup;
            if (found.Did != person.Did || !found.AcceptsTokenOf(key.Key, height + 1, NowMs)) return;
        }
    }

    /// <summary>A call that is refused for its token counts against its address.</summary>
    private async ValueTask<CallRefusedException?> Admit(HttpContext http, string method)
    {
        var caller = CreateAnonymous(http);
        var right = CallRights.Of(http.GetEndpoint()!, method);
        CallRefusedException? refusal = null;
        try
        {
            caller = right.Audience switch
            {
                Audience.OwnCredential => caller,
                Audience.Anybody => await Greet(http, caller),
                Audience.Readers when TokenGate.TextOf(http.Request.Headers.Authorization) is null => caller,
                _ => await Require(http, method, right, caller),
            };
            http.Features.Set(caller);
        }
        catch (Exception e)
        {
            refusal = CallFailure.Explain(e, method, log, http.RequestAborted);
        }

        if (rates.TryCharge(caller, http.Response)) return refusal;
        tally.Call(LimitRefusal.Rate.Reason.Name);
        return LimitRefusal.Rate.ToException();
    }

    /// <summary>
    /// The caller of a public method. Such a method answers without the ledger, so a person stays anonymous where that is slow.
    /// </summary>
    private async ValueTask<Caller> Greet(HttpContext http, Caller anonymous)
    {
        if (http.Features.Get<FoundPerson>() is { } found) return found.Caller;
        if (offers.Find<NetworkIdentity>() is not { } network) return anonymous;
        if (tokens.HolderOf(http.Request.Headers.Authorization, network) is not { } holder) return anonymous;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
        limit.CancelAfter(GreetLimit);
        try
        {
            return await Recognize(anonymous, holder, network, limit.Token).WaitAsync(limit.Token);
        }
        catch (Exception e) when (e is OperationCanceledException or CallRefusedException)
        {
            return anonymous;
        }
    }

    private async ValueTask<Caller> Require(HttpContext http, string method, CallRight right, Caller anonymous)
    {
        var call = new TokenCall(http.Request.Headers.Authorization, http.Connection.RemoteIpAddress ?? IPAddress.None, method);
        var network = offers.Require<NetworkIdentity>();
        var aborted = http.RequestAborted;
        if (right.Audience == Audience.AnyKey) return anonymous with { Key = tokens.RequireHolder(call, network) };
        if (right.Audience == Audience.Operators) return await RequireAdministrator(call, right, anonymous, network, aborted);

        var caller = http.Features.Get<FoundPerson>()?.Caller
            ?? await Recognize(anonymous, tokens.RequireHolder(call, network), network, aborted);
        if (caller.Kind == CallerKind.Operator && right.AdmitsOperators) return caller;
        if (caller is not { Kind: CallerKind.Person, Did: { } person }) throw ErrorReason.NotAPerson.Because();
        if (caller.Device is { } device && right.FindObjection(device) is { } objection)
        {
            throw ErrorReason.SignerNotAuthorized.Because(objection);
        }

        await RequireResidence(person, right.Residence, aborted);
        return caller;
    }

    private async ValueTask RequireResidence(Did person, ResidenceNeed need, CancellationToken cancellation)
    {
        if (need == ResidenceNeed.None) return;
        var registry = offers.Require<ResidentRegistry>();
        var isExcused = need == ResidenceNeed.PresentOrFormer
            && await registry.Read(person, cancellation) is { State: ResidenceState.Removed };
        if (!isExcused) await registry.Require(person, cancellation);
    }

    private async ValueTask<Caller> RequireAdministrator(
        TokenCall call, CallRight right, Caller anonymous, NetworkIdentity network, CancellationToken cancellation)
    {
        // An operator's own key never waits for the database.
        if (right.Admission is { } admission
            && tokens.HolderOf(call.Authorization, network) is { } key
            && !tokens.IsOperator(key, network)
            && await offers.Require<AdmissionRegistry>().Allows(key, admission, cancellation))
        {
            return anonymous with { Kind = CallerKind.Admitted, Did = key };
        }

        return anonymous with { Kind = CallerKind.Operator, Did = tokens.RequireOperator(call, network) };
    }

    /// <summary>Keys cost nothing, so the holder of a key that signs for nobody stays anonymous.</summary>
    private async Task<Caller> Recognize(Caller anonymous, Did key, NetworkIdentity network, CancellationToken cancellation)
    {
        if (tokens.IsOperator(key, network)) return anonymous with { Kind = CallerKind.Operator, Did = key };
        var found = await offers.Require<IChain>().Identities.Find(anonymous.Origin, key, prove: false, cancellation);
        if (found.Value is { Deletion: { } deletion, Did: { } deleted })
        {
            throw ErrorReason.AccountDeleted.Because(deletion.Describe(deleted));
        }

        var isPerson = found.Value.AcceptsTokenOf(key.Key, found.Height + 1, NowMs);
        var device = found.Value.Devices.FirstOrDefault(one => one.Key == key.Key);
        if (!isPerson || found.Value.Did is not { } person) return anonymous;
        return new Caller(CallerKind.Person, anonymous.Address.For(person), person) { Key = key, Device = device };
    }

    /// <summary>Saves the admission a second lookup, but none of its checks.</summary>
    private sealed record FoundPerson(Caller Caller);
}
