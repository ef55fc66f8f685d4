using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Forms.V1;

namespace Vivim.Tests.Agents.Ai.Budgets;

public sealed class KeyWitnessTests
{
    [Fact]
    public void A_failed_save_is_repeated_without_another_change()
    {
        using var folder = new TemporaryFolder();
        var path = folder.PathOf("mount/marks");
        var witness = new KeyWitness(path);
        witness.See(new KeyRecord { Version = 7, Key = new() { Name = "app", Allowances = { Allowances.Unlimited() } } });
        Assert.ThrowsAny<IOException>(witness.Save);

        Directory.CreateDirectory(folder.PathOf("mount"));
        witness.Save();

        Assert.Equal(7, new KeyWitness(path).MarkOf("app").Version);
    }
}
