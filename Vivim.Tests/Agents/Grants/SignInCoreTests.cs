using Google.Protobuf;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Grants;
using Vivim.Protocol.Errors;

namespace Vivim.Tests.Agents.Grants;

public sealed class SignInCoreTests
{
    private const long Start = 1_000;

    private readonly SignInRecord signIn = new() { Code = new() { ExpiresMs = Start + SignInCore.CodeLifetimeMs } };

    [Fact]
    public void A_code_works_once_and_only_in_time()
    {
        var late = Assert.Throws<CallRefusedException>(
            () => SignInCore.TryRedeem(signIn, Pair(0), Start + SignInCore.CodeLifetimeMs));

        Assert.Equal(ErrorReason.TokenExpired, late.Reason);
        Assert.True(SignInCore.TryRedeem(signIn, Pair(0), Start));
        Assert.False(SignInCore.TryRedeem(signIn, Pair(1), Start));
    }

    [Fact]
    public void An_access_token_expires_and_no_other_secret_opens_the_grant()
    {
        SignInCore.TryRedeem(signIn, Pair(0), Start);
        var record = new GrantRecord { SignIn = signIn };
        const long End = Start + SignInCore.AccessLifetimeMs;

        Assert.True(SignInCore.Opens(record, Pair(0).Access, End - 1));
        Assert.Equal(ErrorReason.TokenExpired, Refuse(Pair(0).Access, End));
        Assert.All(
            [Pair(0).Refresh, Pair(0).Family, ByteString.Empty],
            hash => Assert.Equal(ErrorReason.GrantInvalid, Refuse(hash, Start)));

        ErrorReason Refuse(ByteString hash, long nowMs) =>
            Assert.Throws<CallRefusedException>(() => SignInCore.RequireOpens(record, hash, nowMs)).Reason;
    }

    [Fact]
    public void A_replaced_refresh_token_works_only_for_the_grace_period_which_no_use_extends()
    {
        SignInCore.TryRedeem(signIn, Pair(0), Start);

        Assert.True(Rotate(0, 1, Start));
        Assert.True(Rotate(0, 2, Start + SignInCore.GraceMs - 1));
        Assert.False(Rotate(0, 3, Start + SignInCore.GraceMs));
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public void Either_of_two_parallel_answers_works_later_and_then_the_other_is_a_replay(int kept, int dropped)
    {
        SignInCore.TryRedeem(signIn, Pair(0), Start);
        Rotate(0, 1, Start);
        Rotate(0, 2, Start);

        Assert.True(Rotate(kept, 3, TimeSpan.MillisecondsPerDay));
        Assert.False(Rotate(dropped, 4, TimeSpan.MillisecondsPerDay + SignInCore.GraceMs));
    }

    [Fact]
    public void A_flood_of_refreshes_is_slowed_without_growing_the_record_or_losing_the_newest_token()
    {
        const int Last = SignInCore.MaxTokens - 1;
        SignInCore.TryRedeem(signIn, Pair(0), Start);
        for (var next = 1; next <= Last; next++) Assert.True(Rotate(0, next, Start));

        Assert.Equal(ErrorReason.RateLimited, Assert.Throws<CallRefusedException>(() => Rotate(Last, 99, Start)).Reason);
        Assert.True(Rotate(Last, 99, Start + SignInCore.GraceMs));
        Assert.All(
            [signIn.AccessTokens, signIn.RefreshTokens], tokens => Assert.Equal(SignInCore.MaxTokens, tokens.Count));
    }

    private static TokenHashes Pair(int number) => new(
        ByteString.CopyFromUtf8($"access {number}"),
        ByteString.CopyFromUtf8($"refresh {number}"),
        ByteString.CopyFromUtf8("family"));

    private bool Rotate(int used, int next, long nowMs) =>
        SignInCore.TryRotate(signIn, Pair(used).Refresh, Pair(next), nowMs);
}
