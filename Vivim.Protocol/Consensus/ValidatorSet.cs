using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Consensus;

/// <summary>A validator and its voting power, at least 1.</summary>
public sealed record Validator(PublicKey Key, ulong Power);

/// <summary>The validators of a height, ordered by public key; certificates name them by their index.</summary>
public sealed class ValidatorSet
{
    /// <summary>The maximum number of validators in a set.</summary>
    public const int MaxValidators = 1024;

    /// <summary>The maximum total power of a set, chosen so that three times the total fits in 64 bits.</summary>
    public const ulong MaxTotalPower = ulong.MaxValue / 8;

    private readonly Validator[] validators;

    /// <summary>Takes 1 to <see cref="MaxValidators"/> validators in any order.</summary>
    /// <exception cref="ArgumentException">
    /// The set is empty or too large, repeats a key, includes a power of zero, or has too much total power.
    /// </exception>
    public ValidatorSet(IEnumerable<Validator> validators)
    {
        this.validators = [.. validators.OrderBy(v => v.Key)];
        if (this.validators.Length is 0 or > MaxValidators)
            throw new ArgumentException($"a set has 1 to {MaxValidators} validators, not {this.validators.Length}");
        for (var i = 1; i < this.validators.Length; i++)
        {
            if (this.validators[i].Key == this.validators[i - 1].Key)
                throw new ArgumentException($"validator {Did.OfKey(this.validators[i].Key)} is named twice");
        }

        foreach (var validator in this.validators)
        {
            if (validator.Power is 0 or > MaxTotalPower || TotalPower + validator.Power > MaxTotalPower)
                throw new ArgumentException(
                    $"validator {Did.OfKey(validator.Key)} has power {validator.Power}; "
                    + $"each has at least 1, all together at most {MaxTotalPower}");
            TotalPower += validator.Power;
        }

        var writer = new CanonicalWriter();
        Encode(writer);
        Hash = Hash256.Of(writer.Written);
    }

    /// <summary>Creates a set, or returns null if these validators do not form a valid one.</summary>
    public static ValidatorSet? TryCreate(IEnumerable<Validator> validators)
    {
        try
        {
            return new ValidatorSet(validators);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    /// <summary>The sum of all powers, at most <see cref="MaxTotalPower"/>.</summary>
    public ulong TotalPower { get; }

    /// <summary>SHA-256 of the canonical encoding; headers commit to it.</summary>
    public Hash256 Hash { get; }

    /// <summary>The number of validators, 1 to <see cref="MaxValidators"/>.</summary>
    public int Count => validators.Length;

    /// <summary>The validator at an index in ascending order of keys, from 0.</summary>
    public Validator this[int index] => validators[index];

    /// <summary>Whether the power exceeds two thirds of the total. Uses checked integer arithmetic.</summary>
    public bool IsQuorum(ulong power) => checked(power * 3) > checked(TotalPower * 2);

    /// <summary>The least power that is a quorum.</summary>
    public ulong QuorumPower => TotalPower * 2 / 3 + 1;

    /// <summary>Whether the power exceeds one third of the total, and so includes at least one correct validator.</summary>
    public bool IsOneCorrect(ulong power) => checked(power * 3) > TotalPower;

    /// <summary>The members' keys, in order.</summary>
    public IEnumerable<PublicKey> Keys => validators.Select(validator => validator.Key);

    /// <summary>Whether the members among these keys hold more than two thirds of the power.</summary>
    public bool HasQuorumAmong(IEnumerable<PublicKey> keys) => IsQuorum(
        keys.Distinct().Select(IndexOf).Where(index => index >= 0)
            .Aggregate(0UL, (power, index) => power + validators[index].Power));

    /// <summary>The index of a key, or -1.</summary>
    public int IndexOf(PublicKey key)
    {
        for (var i = 0; i < validators.Length; i++)
        {
            if (validators[i].Key == key) return i;
        }

        return -1;
    }

    /// <summary>Writes the canonical encoding: the count, then each key and its power.</summary>
    public void Encode(CanonicalWriter writer)
    {
        writer.U32((uint)validators.Length);
        foreach (var validator in validators) writer.Raw(validator.Key.Bytes).U64(validator.Power);
    }

    /// <summary>Reads a set, whose keys must ascend.</summary>
    /// <exception cref="MalformedException">The input is truncated, out of order, or not a valid set.</exception>
    public static ValidatorSet Decode(ref CanonicalReader reader)
    {
        var list = new Validator[reader.Count(MaxValidators, PublicKey.Size + 8)];
        for (var i = 0; i < list.Length; i++)
        {
            list[i] = new Validator(new PublicKey(reader.Raw(PublicKey.Size)), reader.U64());
            if (i > 0 && list[i].Key <= list[i - 1].Key)
                throw new MalformedException("validators are not in ascending order of their keys");
        }

        try
        {
            return new ValidatorSet(list);
        }
        catch (ArgumentException e)
        {
            throw new MalformedException(e.Message);
        }
    }
}
