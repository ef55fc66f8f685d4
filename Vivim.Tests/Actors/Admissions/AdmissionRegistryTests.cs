using Vivim.Actors.Admissions;
using Vivim.Actors.Stores;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Tokens;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway;
using Vivim.Tests.Protocol;

namespace Vivim.Tests.Actors.Admissions;

public sealed class AdmissionRegistryTests : IDisposable
{
    /// <summary>The example of docs/spec/tokens.md.</summary>
    private const string AlicesCode = "M0DK-5683-GY9D-A5GS-9HGG-AF0Z";

    private readonly TemporaryFolder folder = new();
    private readonly FakeTimeProvider clock = new(DateTimeOffset.UnixEpoch);
    private readonly TableStore file;
    private readonly AdmissionRegistry registry;

    public AdmissionRegistryTests()
    {
        file = AdmissionTable.Tables.OpenStore(folder.PathOf("admissions.db"));
        registry = new AdmissionRegistry(file, clock);
    }

    public void Dispose()
    {
        file.Dispose();
        folder.Dispose();
    }

    [Fact]
    public void A_code_is_read_as_people_type_it_and_a_wrong_letter_is_noticed()
    {
        Assert.Equal(AlicesCode, AdmissionCode.Of(Examples.Alice.KeyDid));
        var typed = AlicesCode.ToLowerInvariant().Replace('-', ' ').Replace('0', 'o').Replace('1', 'l') + "\n";
        Assert.Equal(AlicesCode, AdmissionCode.Normalize(typed));
        foreach (var (index, letter) in AlicesCode.Index())
        {
            var mistyped = AlicesCode.Remove(index, 1).Insert(index, letter == 'X' ? "Y" : "X");
            Assert.Throws<FormatException>(() => AdmissionCode.Normalize(mistyped));
        }
    }

    [Fact]
    public async Task Rights_end_at_their_expiry_even_while_they_are_cached()
    {
        await registry.Admit(AdmissionOf(AlicesCode, expiresAtMs: 500), default);
        clock.SetUtcNow(DateTimeOffset.FromUnixTimeMilliseconds(499));
        Assert.True(await MayAliceView(registry));
        Assert.False(await registry.Allows(Examples.Alice.KeyDid, OperatorRight.RestartWorkers, default));
        Assert.False(await registry.Allows(Examples.Bob.KeyDid, OperatorRight.View, default));

        clock.SetUtcNow(DateTimeOffset.FromUnixTimeMilliseconds(500));
        Assert.False(await MayAliceView(registry));
        Assert.Empty(await registry.List(default));
    }

    [Fact]
    public async Task A_revocation_counts_at_once_here_and_after_a_second_at_another_node()
    {
        var other = new AdmissionRegistry(file, clock);
        await registry.Admit(AdmissionOf(AlicesCode, expiresAtMs: 60_000), default);
        Assert.True(await MayAliceView(registry));
        Assert.True(await MayAliceView(other));

        await registry.Revoke(AlicesCode, default);

        Assert.False(await MayAliceView(registry));
        clock.SetUtcNow(DateTimeOffset.FromUnixTimeMilliseconds(1_000));
        Assert.False(await MayAliceView(other));
    }

    [Fact]
    public async Task Admissions_are_bounded_and_expired_ones_make_room()
    {
        for (var i = 1; i <= AdmissionTable.MaxCount; i++) await registry.Admit(AdmissionOf($"{i}", expiresAtMs: i), default);
        var extra = AdmissionOf(AlicesCode, expiresAtMs: 60_000);

        var refusal = await Assert.ThrowsAsync<CallRefusedException>(() => registry.Admit(extra, default));
        Assert.Equal(ErrorReason.AdmissionsLimited, SeenRefusal.ReasonOf(refusal));

        clock.SetUtcNow(DateTimeOffset.FromUnixTimeMilliseconds(1));
        await registry.Admit(extra, default);
        Assert.True(await MayAliceView(registry));
    }

    private static Admission AdmissionOf(string code, long expiresAtMs) =>
        new() { Code = code, Rights = { OperatorRight.View }, ExpiresAtMs = expiresAtMs };

    private static Task<bool> MayAliceView(AdmissionRegistry at) => at.Allows(Examples.Alice.KeyDid, OperatorRight.View, default);
}
