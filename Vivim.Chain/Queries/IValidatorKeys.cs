using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Chain.Queries;

/// <summary>Lets a part send transactions in the name of this operator's validators. It cannot sign their votes.</summary>
public interface IValidatorKeys
{
    /// <summary>This operator's validators, whether or not they are in the set.</summary>
    IReadOnlyList<PublicKey> All { get; }

    /// <summary>Signs a complete body with one of <see cref="All"/>.</summary>
    TransactionEnvelope Sign(PublicKey validator, V1.TransactionBody body);
}
