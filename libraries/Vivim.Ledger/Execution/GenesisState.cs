using Vivim.Ledger.Execution.Elections;
using Vivim.Ledger.Execution.Tokens;
using Vivim.Ledger.State;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution;

/// <summary>The state before the first block.</summary>
public static class GenesisState
{
    /// <summary>Rules-version, parameters, validators and tokens, as the genesis names them.</summary>
    public static IReadOnlyDictionary<byte[], byte[]?> Of(GenesisFile genesis)
    {
        var state = new Dictionary<byte[], byte[]?>(ValidatorSchedule.Of(genesis.ValidatorSet)
            .ChangesFrom(before: null), KeyComparer.Instance)
        {
            [StateKey.RulesVersion] = new CanonicalWriter().U32(genesis.RulesVersion).ToArray(),
            [StateKey.Parameters] = ExecutionRules.For(genesis.RulesVersion, height: 1).Encode(genesis.Parameters),
        };
        if (genesis.Parameters.RegistrationWorkBits > 0) state[StateKey.Work] = new WorkBook(genesis.Hash, genesis.Hash, 0).ToBytes();
        if (genesis.Tokens is null) return state;

        var tokens = new WriteSet(new EmptyState());
        tokens.Allocate(genesis.Tokens);
        GenesisPolicy.Write(tokens, genesis, genesis.Tokens);
        foreach (var (key, value) in tokens.Changes) state[key] = value;
        return state;
    }

    private sealed class EmptyState : IStateReader
    {
        public byte[]? Get(byte[] key) => null;
    }
}
