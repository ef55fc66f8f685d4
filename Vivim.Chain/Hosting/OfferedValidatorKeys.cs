using Vivim.Chain.Queries;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Chain.Hosting;

/// <summary>The validators' keys of the network folder. Does not own them.</summary>
internal sealed class OfferedValidatorKeys(IReadOnlyList<SigningKey> keys) : IValidatorKeys
{
    public IReadOnlyList<PublicKey> All { get; } = [.. keys.Select(key => key.PublicKey)];

    public TransactionEnvelope Sign(PublicKey validator, V1.TransactionBody body) =>
        TransactionEnvelope.Sign(body, keys.Single(key => key.PublicKey == validator));
}
