using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Vivim.Agents.Ai.Secrets;
using Vivim.Agents.Forms.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Grants;

/// <summary>
/// Issues OAuth's codes and tokens. Their hashes lie in their grant's row, so they work at every node, and end with the
/// grant. Only a caller who has shown a secret causes a write. Thread-safe.
/// </summary>
public sealed class GrantSignIns
{
    private readonly GrantRuntime runtime;

    internal GrantSignIns(GrantRuntime runtime) => this.runtime = runtime;

    /// <summary>The address of the MCP server. Empty if it follows from the address that a caller has used.</summary>
    public string Url => runtime.Settings.Url;

    /// <summary>Whether a client may name itself by the URL of a metadata document.</summary>
    public bool ReadsClientDocuments => runtime.Settings.ReadsClientDocuments;

    /// <summary>Gives a grant to a client, once.</summary>
    /// <param name="token">The token of a grant that was created for a sign-in.</param>
    /// <param name="origin">The caller's address.</param>
    /// <returns>The authorization code.</returns>
    /// <exception cref="CallRefusedException">GRANT_INVALID, GRANT_EXPIRED or GRANT_REVOKED.</exception>
    public async Task<string> Approve(
        string token, SignInRequest request, SignedInClient client, string origin, CancellationToken cancellation)
    {
        var found = await Find(token, signIn => signIn.ApprovalHash, cancellation) ?? throw Unknown("token");
        var height = await runtime.RequireUsable(found, origin, cancellation);
        var code = GrantToken.CreateCode(found.Grant.Id);
        await runtime.Store.Write(tables =>
        {
            var record = GrantCore.RequireLive(tables.Grants.Find(found.Grant.Id), tables.NowMs);
            if (record.SignIn.ApprovalHash.IsEmpty) throw Unknown("token");
            record.Grant.Client = client;
            record.SignIn = new SignInRecord
            {
                ClientId = request.ClientId,
                RedirectUri = request.RedirectUri,
                CodeChallenge = request.CodeChallenge,
                Resource = request.Resource,
                DeviceHeight = height,
                Code = new() { Hash = VirtualSecret.HashOf(code), ExpiresMs = tables.NowMs + SignInCore.CodeLifetimeMs },
            };
            tables.Grants.Save(record);
        });
        return code;
    }

    /// <summary>Finds the request that a code was issued for, also if the code is used or has expired.</summary>
    public async Task<SignInRequest?> FindByCode(string code, CancellationToken cancellation) =>
        GetRequest(await FindCode(code, cancellation));

    /// <summary>Finds the request that a refresh token descends from, also if the token is replaced.</summary>
    public async Task<SignInRequest?> FindByRefreshToken(string token, CancellationToken cancellation) =>
        GetRequest(await FindFamily(GrantToken.ParseFamily(token), cancellation));

    /// <summary>
    /// Exchanges a code for tokens. A second use revokes the grant, so check the client and PKCE first.
    /// </summary>
    /// <param name="origin">The caller's address.</param>
    /// <exception cref="CallRefusedException">
    /// GRANT_INVALID, TOKEN_EXPIRED, GRANT_EXPIRED, GRANT_REVOKED or NODE_BEHIND.
    /// </exception>
    public async Task<IssuedTokens> Redeem(string code, string origin, CancellationToken cancellation)
    {
        var found = await FindCode(code, cancellation) ?? throw Unknown("code");
        await runtime.RequireUsable(found, origin, cancellation);
        return await Issue(found, GrantToken.CreateFamily(found.Grant.Id), "code", SignInCore.TryRedeem);
    }

    /// <summary>Exchanges a refresh token for new tokens. The use of a replaced one revokes the grant.</summary>
    /// <param name="origin">The caller's address.</param>
    /// <exception cref="CallRefusedException">
    /// GRANT_INVALID, GRANT_EXPIRED, GRANT_REVOKED, NODE_BEHIND or RATE_LIMITED.
    /// </exception>
    public async Task<IssuedTokens> Refresh(string token, string origin, CancellationToken cancellation)
    {
        var family = GrantToken.ParseFamily(token) ?? throw Unknown("refresh token");
        var found = await FindFamily(family, cancellation) ?? throw Unknown("refresh token");
        await runtime.RequireUsable(found, origin, cancellation);
        var used = VirtualSecret.HashOf(token);
        return await Issue(
            found, family, "refresh token", (signIn, next, nowMs) => SignInCore.TryRotate(signIn, used, next, nowMs));
    }

    /// <summary>Ends the grant of an access token or a refresh token, at all nodes. An unknown token changes nothing.</summary>
    /// <param name="clientId">The client that asks, or empty if it has not said.</param>
    /// <exception cref="CallRefusedException">GRANT_INVALID: the token is another client's.</exception>
    public async Task Revoke(string token, string clientId, CancellationToken cancellation)
    {
        var hash = VirtualSecret.HashOf(token);
        var found = await FindFamily(GrantToken.ParseFamily(token), cancellation)
            ?? await Find(token, signIn => SignInCore.Find(signIn.AccessTokens, hash)?.Hash, cancellation);
        if (found is null) return;
        if (clientId.Length > 0 && clientId != found.SignIn.ClientId)
        {
            throw ErrorReason.GrantInvalid.Because("the token was issued to another client");
        }

        if (!GrantCore.IsLive(found, runtime.NowMs)) return;
        await runtime.Store.Write(tables =>
        {
            if (tables.Grants.Find(found.Grant.Id) is { } record && GrantCore.IsLive(record, tables.NowMs))
            {
                tables.Grants.End(record, GrantState.Revoked, by: "", "its client has revoked it");
            }
        });
        await runtime.Agents.Guard.Enforce(found.Grant.Id, CancellationToken.None);
    }

    private static CallRefusedException Unknown(string secret) =>
        ErrorReason.GrantInvalid.Because($"the {secret} is unknown here, or used up: sign in again");

    private static SignInRequest? GetRequest(GrantRecord? record) => record?.SignIn is { } signIn
        ? new SignInRequest(signIn.ClientId, signIn.RedirectUri, signIn.CodeChallenge, signIn.Resource)
        : null;

    private Task<GrantRecord?> FindCode(string code, CancellationToken cancellation) =>
        Find(code, signIn => signIn.Code?.Hash, cancellation);

    private Task<GrantRecord?> FindFamily(string? family, CancellationToken cancellation) =>
        Find(family ?? "", signIn => signIn.FamilyHash, cancellation);

    /// <summary>Finds the grant that a secret names, if the grant has that secret's hash.</summary>
    private async Task<GrantRecord?> Find(
        string secret, Func<SignInRecord, ByteString?> getHash, CancellationToken cancellation)
    {
        if (GrantToken.ParseId(secret) is not { } id) return null;
        var record = await runtime.Store.ReadForCaller(tables => tables.Grants.Find(id), cancellation);
        if (record?.SignIn is not { } signIn) return null;
        return SignInCore.Matches(VirtualSecret.HashOf(secret), getHash(signIn)) ? record : null;
    }

    /// <param name="secret">What the client has shown, for messages.</param>
    /// <param name="tryExchange">Adds the new tokens to the record, or returns false for a replay.</param>
    private async Task<IssuedTokens> Issue(
        GrantRecord found, string family, string secret, Func<SignInRecord, TokenHashes, long, bool> tryExchange)
    {
        var grant = found.Grant;
        var access = GrantToken.Create(grant.Id);
        var refresh = GrantToken.CreateRefreshToken(family);
        var next = new TokenHashes(
            VirtualSecret.HashOf(access), VirtualSecret.HashOf(refresh), VirtualSecret.HashOf(family));

        // A trial on the copy keeps a refused exchange away from the cluster's one lock.
        tryExchange(found.SignIn, next, runtime.NowMs);
        var isIssued = await runtime.Store.Write(tables =>
        {
            var record = GrantCore.RequireLive(tables.Grants.Find(grant.Id), tables.NowMs);
            var isExchanged = tryExchange(record.SignIn, next, tables.NowMs);
            if (isExchanged) tables.Grants.Save(record);
            else tables.Grants.End(record, GrantState.Revoked, by: "", $"its {secret} was used twice");
            return isExchanged;
        });
        var lifetime = TimeSpan.FromMilliseconds(SignInCore.AccessLifetimeMs);
        if (isIssued) return new IssuedTokens(access, refresh, lifetime, grant.Tools);

        runtime.Agents.Log.LogWarning("{Grant} is revoked, because its {Secret} was used twice", grant.Id, secret);
        await runtime.Agents.Guard.Enforce(grant.Id, CancellationToken.None);
        throw ErrorReason.GrantRevoked.Because($"the {secret} was used before, so the grant is revoked: sign in again");
    }
}
