using Vivim.Mls;

namespace Vivim.Tests.Mls;

/// <summary>
/// Asserts why input is refused, so that a test cannot pass on an earlier check than the one it is about.
/// </summary>
internal static class Refusal
{
    public static void Expect(string reason, Action action) =>
        Assert.Contains(reason, Assert.Throws<MlsException>(action).Message, StringComparison.Ordinal);

    /// <summary>Also asserts that the group is unchanged.</summary>
    public static void Expect(string reason, MlsGroup group, Action<MlsGroup> action)
    {
        var before = group.Serialize();
        Expect(reason, () => action(group));
        Assert.Equal(before, group.Serialize());
    }
}
