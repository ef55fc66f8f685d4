using System.Numerics;

namespace Vivim.Protocol.Mining;

/// <summary>
/// The retargeting aserti3-2d (Bitcoin Cash, upgrade of 2020-11-15). The target doubles for each half-life by which the
/// chain is behind its schedule, and halves for each one by which it is ahead.
/// </summary>
public static class Asert
{
    private const int FractionBits = 16;

    /// <summary>A longer shift leaves the range of 256 bits, whatever the anchor is.</summary>
    private const int MaxShift = 300;

    /// <summary>Computes the next target, from 1 to <paramref name="maxTarget"/>.</summary>
    /// <param name="delay">How far the chain is behind its schedule, in the unit of the half-life. Negative if ahead.</param>
    public static BigInteger Retarget(BigInteger anchorTarget, BigInteger delay, long halfLife, BigInteger maxTarget)
    {
        // The division truncates towards zero, and the shift rounds down. The public vectors depend on both.
        var exponent = (delay << FractionBits) / halfLife;
        var doublings = (int)BigInteger.Clamp(exponent >> FractionBits, -MaxShift, MaxShift);
        var fraction = (ulong)(exponent & ushort.MaxValue);
        var target = (anchorTarget * ApproximatePowerOfTwo(fraction)) << (doublings - FractionBits);
        return BigInteger.Clamp(target, BigInteger.One, maxTarget);
    }

    /// <summary>A cubic for 2^x on [0, 1), with 16 fractional bits on both sides.</summary>
    private static ulong ApproximatePowerOfTwo(ulong x)
    {
        var cubic = (195_766_423_245_049 * x) + (971_821_376 * x * x) + (5_127 * x * x * x);
        return (1UL << FractionBits) + ((cubic + (1UL << 47)) >> 48);
    }
}
