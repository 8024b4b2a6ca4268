using AkkaKv.Commands.Handlers.Filters;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Modules.BloomFilters;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.BloomFilters;

/// <summary>The parameters that a command gives for a Bloom filter that it may create. The rest come from the settings.</summary>
internal struct BloomFilterCreateOptions
{
    // The highest error rate of a Bloom filter. Redis lowers a higher requested rate to this value.
    private const double ErrorRateMax = 0.25;

    private const int ReserveArgumentsMax = 7;

    private long? _capacity;
    private double? _errorRate;
    private long? _expansion;
    private bool _isNonScaling;

    /// <summary>NOCREATE: a missing Bloom filter is not created.</summary>
    public bool MustExist { get; private set; }

    /// <summary>Parses the arguments of BF.RESERVE. On failure, writes the error and returns false.</summary>
    public bool TryReadReserve(CommandContext context)
    {
        RequestArguments args = context.Args;
        if (args.Count > ReserveArgumentsMax)
        {
            context.WrongArgumentCount();
            return false;
        }

        if (!DoubleReader.TryParse(args[2], out double errorRate))
        {
            return context.Refuse("ERR bad error rate"u8);
        }

        if (errorRate is not (> 0 and < 1))
        {
            return context.Refuse("ERR error rate must be in the range (0.000000, 1.000000)"u8);
        }

        if (!DecimalNumber.TryParse(args[3], out long capacity))
        {
            return context.Refuse("ERR bad capacity"u8);
        }

        if (capacity is < 1 or > BloomAndCuckooLimits.CapacityMax)
        {
            return context.Refuse("ERR capacity must be in the range [1, 1073741824]"u8);
        }

        (_errorRate, _capacity) = (errorRate, capacity);
        // As in Redis, accept NONSCALING in any argument of BF.RESERVE, even the key, and ignore unknown words.
        _isNonScaling = context.IndexOfWord(1, "NONSCALING"u8) >= 0;
        int option = context.IndexOfWord(1, "EXPANSION"u8);
        return option < 0 || TryReadExpansion(context, option + 1);
    }

    /// <summary>Parses the options of BF.INSERT. On failure, writes the error and returns false.</summary>
    public bool TryReadInsert(CommandContext context, out int firstItem)
    {
        RequestArguments args = context.Args;
        for (firstItem = 2; firstItem < args.Count - 1;)
        {
            ReadOnlySpan<byte> option = args[firstItem++];
            switch (ProbabilisticFilterHelpers.LetterOf(option, 0))
            {
                case 'i':
                    return true;
                case 'n' when ProbabilisticFilterHelpers.LetterOf(option, 2) == 'c':
                    MustExist = true;
                    break;
                case 'n':
                    _isNonScaling = true;
                    break;
                case 'e' when ProbabilisticFilterHelpers.LetterOf(option, 1) == 'r':
                    if (!DoubleReader.TryParse(args[firstItem++], out double errorRate) || errorRate is not (> 0 and < 1))
                    {
                        return context.Refuse("Bad error rate"u8);
                    }

                    _errorRate = errorRate;
                    break;
                case 'e':
                    if (!DecimalNumber.TryParse(args[firstItem++], out long expansion) || expansion is < 0 or > BloomAndCuckooLimits.ExpansionMax)
                    {
                        return context.Refuse("Bad expansion"u8);
                    }

                    _expansion = expansion;
                    break;
                case 'c':
                    if (!DecimalNumber.TryParse(args[firstItem++], out long capacity) || capacity is < 1 or > BloomAndCuckooLimits.CapacityMax)
                    {
                        return context.Refuse("Bad capacity"u8);
                    }

                    _capacity = capacity;
                    break;
                default:
                    return context.Refuse(ProbabilisticFilterHelpers.UnknownArgument);
            }
        }

        if (firstItem < args.Count && ProbabilisticFilterHelpers.LetterOf(args[firstItem], 0) is not ('i' or 'n' or 'e' or 'c'))
        {
            return context.Refuse(ProbabilisticFilterHelpers.UnknownArgument);
        }

        context.WrongArgumentCount();
        return false;
    }

    /// <summary>Creates a Bloom filter at the command's key, which must be missing. On failure, writes the error and returns false.</summary>
    public readonly bool TryCreate(CommandContext context, out BloomEditor filter)
    {
        ServerSettings settings = context.Settings;
        long capacity = _capacity ?? settings.Get(Setting.BloomCapacity);
        double errorRate = Math.Min(_errorRate ?? settings.Get(Setting.BloomErrorRate), ErrorRateMax);
        int expansion = (int)(_expansion ?? settings.Get(Setting.BloomExpansion));
        Span<byte> header = stackalloc byte[BloomValueAccessor.NewHeaderLength];
        BloomValueAccessor.WriteNewHeader(header, capacity, errorRate, expansion, isScaling: !_isNonScaling && expansion > 0);

        filter = default;
        long bytes = BloomValueAccessor.Measure(header);
        if (bytes < 0)
        {
            return context.Refuse("ERR Insufficient memory to create filter: a sub-filter may have at most 1536 MB"u8);
        }

        if (!LargeAllocationCheck.Allows(context, bytes))
        {
            return false;
        }

        filter = context.Database.CreateBloom(context.Args[1], header);
        ProbabilisticFilterHelpers.Created(context, "BF.LOADCHUNK"u8, header);
        return true;
    }

    private bool TryReadExpansion(CommandContext context, int index)
    {
        if (index == context.Args.Count)
        {
            return context.Refuse("ERR no expansion"u8);
        }

        if (!DecimalNumber.TryParse(context.Args[index], out long expansion))
        {
            return context.Refuse("ERR bad expansion"u8);
        }

        if (_isNonScaling && expansion != 0)
        {
            return context.Refuse("Nonscaling filters cannot expand"u8);
        }

        _expansion = expansion;
        return expansion is >= 0 and <= BloomAndCuckooLimits.ExpansionMax
            || context.Refuse("ERR expansion must be in the range [0, 32768]"u8);
    }
}
