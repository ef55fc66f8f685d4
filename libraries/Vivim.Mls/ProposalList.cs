namespace Vivim.Mls;

/// <summary>A member that a commit adds, and the leaf that it gets.</summary>
internal sealed record AddedMember(int Leaf, KeyPackage KeyPackage);

/// <summary>The proposals of one commit, validated as a list (RFC 9420 §12.2) and applied in order (§12.3).</summary>
internal sealed class ProposalList
{
    private readonly GroupState state;
    private readonly int committer;
    private readonly Dictionary<int, LeafNode> updates = [];
    private readonly HashSet<int> removes = [];
    private readonly List<KeyPackage> adds = [];

    public ProposalList(GroupState state, int committer, IEnumerable<ProposalOrRef> proposals)
    {
        this.state = state;
        this.committer = committer;
        foreach (var entry in proposals)
        {
            var (sender, proposal) = Resolve(entry);
            Include(sender, proposal);
        }

        TreeValidator.ValidateMemberCount(state.Tree.Members.Count() - removes.Count + adds.Count);
    }

    /// <summary>Only a commit that adds members and does nothing else may omit its path (§12.4).</summary>
    public bool RequiresPath => adds.Count == 0 || updates.Count > 0 || removes.Count > 0;

    public bool Removes(int leaf) => removes.Contains(leaf);

    /// <summary>Applies the proposals to a copy of the epoch's tree.</summary>
    public (RatchetTree Tree, List<AddedMember> Added) Apply()
    {
        var tree = state.Tree.Clone();
        foreach (var (leaf, member) in updates)
        {
            tree.Update(leaf, member);
        }

        foreach (var leaf in removes)
        {
            tree.Remove(leaf);
        }

        var added = adds.ConvertAll(package => new AddedMember(tree.Add(package.Leaf), package));

        // This also refuses a client that is added twice, or that is a member and is not removed.
        TreeValidator.ValidateUniqueKeys(tree);
        return (tree, added);
    }

    private (int Sender, Proposal Proposal) Resolve(ProposalOrRef entry)
    {
        if (entry is ProposalOrRef.ByValue(var proposal))
        {
            proposal.Validate(state.Tree, state.GetPosition(committer));
            return (committer, proposal);
        }

        var reference = ((ProposalOrRef.ByReference)entry).Reference;
        var pending = state.PendingProposals.Find(pending => pending.Reference.SequenceEqual(reference))
            ?? throw new MlsException("the commit refers to a proposal that was not received");
        return (pending.Sender, pending.Proposal);
    }

    private void Include(int sender, Proposal proposal)
    {
        switch (proposal)
        {
            case AddProposal add:
                adds.Add(add.KeyPackage);
                break;
            case UpdateProposal update:
                ValidateTarget(sender, "update");
                updates.Add(sender, update.Leaf);
                break;
            case RemoveProposal remove:
                ValidateTarget(remove.Removed, "remove");
                removes.Add(remove.Removed);
                break;
        }
    }

    private void ValidateTarget(int leaf, string verb)
    {
        if (state.Tree.FindLeaf(leaf) is null) throw new MlsException($"cannot {verb} leaf {leaf}: it is not a member");
        if (leaf == committer) throw new MlsException($"a commit's proposals cannot {verb} the committer");
        if (updates.ContainsKey(leaf) || removes.Contains(leaf))
            throw new MlsException($"a commit updates or removes leaf {leaf} more than once");
    }
}
