using System.Numerics;
using Vivim.Protocol.Keys;

namespace Vivim.Simulator.Oracle;

/// <summary>Derives a second time who has signed lately, and what the others may get, by docs/spec/stake.md.</summary>
/// <param name="hosted">The keys that have a node.</param>
internal sealed class AbsenceModel(IReadOnlySet<PublicKey> hosted, List<string> outcomes)
{
    private readonly HashSet<PublicKey> signers = [];

    public bool HasSigners => signers.Count > 0;

    public bool HasNode(PublicKey key) => hosted.Contains(key);

    public bool IsSigning(Member member) => signers.Contains(member.Key);

    public void Forget() => signers.Clear();

    public void Record(IEnumerable<PublicKey> certified, IReadOnlyList<Member> scheduled, ModelBlock block)
    {
        var window = Math.Min(10, block.EpochHeights);
        if (block.ClosesSlot && (((block.Epoch + 1) * block.EpochHeights) - block.Slot) % window == window - 1) signers.Clear();
        signers.UnionWith(certified);
        signers.RemoveWhere(key => scheduled.All(member => member.Key != key));
    }

    public List<Member> LimitGains(List<Member> members, List<Member> present) => members.ConvertAll(member =>
    {
        BigInteger before = present.Find(one => one.Key == member.Key).Power;
        var limit = BigInteger.Max(1, before * Power.Of(members.Where(IsSigning)) / Power.Of(present.Where(IsSigning)));
        if (IsSigning(member) || member.Power <= limit) return member;
        outcomes.Add(HasNode(member.Key) ? "capped" : "capped-without-node");
        return member with { Power = (ulong)limit };
    });

    /// <summary>Raises the signers' factor one by one, which the rules compute.</summary>
    public List<Member> KeepBelowThird(List<Member> members)
    {
        var signing = Power.Of(members.Where(IsSigning));
        if (!HasSigners || Power.IsMoreThanTwoThirds(signing, Power.Of(members))) return members;
        outcomes.Add("kept-below-a-third");

        var seats = (ulong)members.Count(member => !IsSigning(member));
        var factor = 1UL;
        while (!Power.IsMoreThanTwoThirds(factor * signing, (factor * signing) + seats)) factor++;
        return members.ConvertAll(member => member with { Power = GetPower(member) });

        ulong GetPower(Member member)
        {
            if (IsSigning(member)) return factor * member.Power;
            if (factor > 1) return 1;
            return 1 + ModelPool.Multiply(member.Power - 1, ((signing - 1) / 2) - seats, Power.Of(members) - signing - seats);
        }
    }

    /// <summary>Checks the rules' purpose, by what only the simulation knows.</summary>
    public void RequireQuorumOfNodes(IReadOnlyList<Member> members, ulong height)
    {
        if (Power.IsMoreThanTwoThirds(Power.Of(members.Where(member => HasNode(member.Key))), Power.Of(members))) return;
        throw new ViolationException("absence", $"block {height} gives a third of the power to keys without a node");
    }
}
